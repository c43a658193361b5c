package dev.waterwheel.sql.check;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.connectors.Background;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.plan.Identities;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.planning.UsedTables;
import dev.waterwheel.sql.script.Statement;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;

/**
 * Asks other systems about the tables that an edit adds or changes. No old address is asked, so a
 * system that is away never blocks the edit that leaves it.
 */
public final class Questions {
    /** The agent sets it. A rollback, a move and a failover are checked too, but are no edits. */
    private static final String OF_EDIT = "waterwheel.check-of-edit";

    private static final Duration FOR_ONE_ANSWER = Duration.ofSeconds(15);
    private static final Duration FOR_ALL = Duration.ofSeconds(60);
    private static final int MOST_REFUSALS = 3;

    private Questions() {}

    public static boolean isOfEdit(Configuration config) {
        return config.getString(OF_EDIT, "").equals("true");
    }

    /** Returns lines for the report, or throws the refusal. */
    public static List<String> ask(Configuration config, Session session, Matching matching, PlanStore store)
            throws IOException, InterruptedException {
        List<UsedTable> all = matching.after.usedTables;
        for (UsedTable table : all) {
            Connectors.of(table.options).checkPlugin(table.options);
        }
        if (!isOfEdit(config)) {
            return List.of();
        }
        List<UsedTable> used =
                all.stream().filter(table -> table.findServer() != null).collect(Collectors.toList());
        boolean takesNoState = matching.before.tables.isEmpty();
        Plan before = takesNoState && !used.isEmpty() ? store.newest() : matching.before;
        Plan after = new Plan(); // with the key of that plan
        after.tables = session.batch ? Map.of() : Identities.identify(matching.after.catalogTables, before);
        return judge(findings(changed(used, before, after), session.classes()), before, session.script);
    }

    /**
     * Asks before the start of a version that has had no check, such as that of a new job. A system
     * that gives no answer refuses nothing here.
     */
    public static void askBeforeStart(Configuration config, Session session, Matching matching)
            throws InterruptedException {
        if (!isOfEdit(config)) {
            return;
        }
        List<UsedTable> used = matching.after.usedTables.stream()
                .filter(table -> Connectors.of(table.options).has(Trait.ASKED_BEFORE_A_START))
                .collect(Collectors.toList());
        judge(findings(changed(used, matching.before, matching.after), session.classes()), new Plan(), session.script);
    }

    /** A table that only has another name is not among them. The plan of a batch job has no tables, so all of its tables are. */
    static List<UsedTable> changed(List<UsedTable> used, Plan before, Plan after) {
        Set<String> known =
                before.tables.values().stream().map(table -> table.definition).collect(Collectors.toSet());
        return used.stream()
                .filter(table -> !after.tables.containsKey(table.fullName)
                        || !known.contains(after.tables.get(table.fullName).definition))
                .collect(Collectors.toList());
    }

    private static List<Finding> findings(List<UsedTable> tables, ClassLoader classes) throws InterruptedException {
        Collection<List<UsedTable>> connections = tables.stream()
                .collect(Collectors.groupingBy(
                        table -> table.findServer().connection(), LinkedHashMap::new, Collectors.toList()))
                .values();
        long deadline = System.nanoTime() + FOR_ALL.toNanos();
        Map<List<UsedTable>, Future<List<Finding>>> answers = new LinkedHashMap<>();
        connections.forEach(group -> answers.put(
                group, Background.start(classes, () -> group.get(0).findServer().ask(group, FOR_ONE_ANSWER))));
        List<Finding> findings = new ArrayList<>();
        for (List<UsedTable> group : connections) {
            try {
                findings.addAll(answers.get(group).get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException e) {
                answers.get(group).cancel(true);
                group.forEach(table -> findings.add(Finding.failed(table, "its system", e)));
            }
        }
        return findings;
    }

    static List<String> judge(List<Finding> findings, Plan before, List<Statement> script) {
        Map<String, Statement> refusals = new LinkedHashMap<>();
        Set<String> lines = new LinkedHashSet<>();
        for (Finding finding : findings) {
            UsedTable table = finding.table;
            Statement statement = UsedTables.findStatement(table, script);
            String fault = table.label() + ", option " + finding.options + ": " + finding.text;
            String line = "line " + statement.line + ", " + table.label() + ": " + finding.text;
            if (finding.kind == Finding.Kind.REFUSED) {
                refusals.put(fault, statement);
            } else if (finding.kind == Finding.Kind.SILENT && hasNewAddress(table, before)) {
                refusals.put(fault + " at this new address", statement);
            } else {
                lines.add(finding.kind == Finding.Kind.PASSED ? line : "not known: " + line);
            }
        }
        if (!refusals.isEmpty()) {
            throw refuse(refusals);
        }
        return new ArrayList<>(lines);
    }

    /** False if the plan does not tell. One of several brokers or hosts is enough to make it the old system. */
    private static boolean hasNewAddress(UsedTable table, Plan before) {
        return before.addresses != null
                && Collections.disjoint(before.addresses, UsedTables.digestAddresses(List.of(table)));
    }

    private static StatementException refuse(Map<String, Statement> refusals) {
        List<String> faults = refusals.keySet().stream().limit(MOST_REFUSALS).collect(Collectors.toList());
        String others = faults.stream()
                .skip(1)
                .map(fault -> ". Line " + refusals.get(fault).line + ": " + fault)
                .collect(Collectors.joining());
        return refusals.get(faults.get(0)).refuse(faults.get(0) + others);
    }
}
