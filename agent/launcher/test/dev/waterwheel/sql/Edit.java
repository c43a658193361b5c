package dev.waterwheel.sql;

import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.keep.Consent;
import dev.waterwheel.sql.keep.Replay;
import dev.waterwheel.sql.keep.Report;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.Uids;
import dev.waterwheel.sql.planning.Layout;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Statement;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/** Plans a script before and after an edit, and runs nothing. {A|B} is A before the edit and B after it. */
public final class Edit {
    public static final Consent NO_CONSENT = new Consent("", "", false);

    static final Likeness EDITED = new Likeness(true, false);
    public static final Likeness UNCHANGED = new Likeness(false, true);

    private static final Pattern CHANGE = Pattern.compile("\\{([^|}]*)\\|([^|}]*)}");
    private static final String COLUMNS = "firm STRING, id BIGINT, status STRING, cents BIGINT";
    private static final String TIMES = ", p AS PROCTIME(), ts AS TO_TIMESTAMP_LTZ(id, 0), WATERMARK FOR ts AS ts";

    /** A script gets those that it names and does not declare. */
    private static final Map<String, String> TABLES = Map.of(
            "orders",
            "(" + COLUMNS + TIMES
                    + ") WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '1', 'format' = 'json')",
            "refunds",
            "(" + COLUMNS + TIMES + ") WITH ('connector' = 'oracle', 'input' = 'APPENDED', 'seed' = '2')",
            "changes",
            "(" + COLUMNS + ") WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '3')",
            "stock",
            "(" + COLUMNS
                    + ", PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle', 'input' = 'UPSERTS', 'seed' = '4')",
            "printed",
            "(k STRING, v BIGINT) WITH ('connector' = 'print')",
            "dropped",
            "(k STRING, v BIGINT) WITH ('connector' = 'blackhole')",
            "by_key",
            "(k STRING, v BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = 'by_key')",
            "by_row",
            "(k STRING, v BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'by_row')");

    public final Plan before;
    public final Plan after;
    public final Snapshot snapshot;
    /** Null: no replay is offered. */
    public Function<Plan.Step, Past> pasts;

    private final Session session;
    private final Layout layout;

    public Edit(String script) {
        this(
                saved(CHANGE.matcher(script).replaceAll("$1")),
                CHANGE.matcher(script).replaceAll("$2"));
    }

    public Edit(Plan before, String script) {
        this(before, script, Map.of());
    }

    /** Takes more options of the job's configuration. */
    public Edit(Plan before, String script, Map<String, String> options) {
        this.before = before;
        snapshot = Snapshot.expectedOf(before);
        session = session(script, options);
        layout = Layout.following(before, snapshot, session);
        after = session.plan(before, layout);
    }

    public static List<Statement> statements(String script) {
        List<String> all = new ArrayList<>();
        TABLES.keySet().stream()
                .sorted()
                .filter(name ->
                        script.matches("(?s).*\\b" + name + "\\b.*") && !script.contains("CREATE TABLE " + name))
                .forEach(name -> all.add("CREATE TABLE " + name + " " + TABLES.get(name)));
        Matcher statement = Pattern.compile("\\s*((?:'[^']*'|[^;'])++)").matcher(script);
        statement
                .results()
                .map(found -> found.group(1).trim())
                .filter(text -> !text.isEmpty())
                .forEach(all::add);
        return Scripts.of(all.toArray(String[]::new));
    }

    public static Session session(String script, Map<String, String> options) {
        Configuration config = Configuration.fromMap(options);
        config.setString("parallelism.default", "1");
        config.setString("table.local-time-zone", "UTC");
        config.setString("table.exec.sink.require-on-conflict", "false");
        return new Session(config, statements(script), CatalogChanges.dryRun(Set.of()));
    }

    /** The plan of a first start, as the next one reads it. */
    public static Plan saved(String script) {
        return saved(script, Map.of());
    }

    public static Plan saved(String script, Map<String, String> options) {
        Plan plan = session(script, options).plan(new Plan());
        Uids.generate(plan.operators, Set.of());
        return throughJson(plan);
    }

    /** The plan that a start with this verdict saves. */
    public Plan saved(Verdict verdict) {
        verdict.record();
        Uids.assign(verdict.matching.after.operators, verdict.predecessors, snapshot);
        return throughJson(verdict.matching.after);
    }

    private static Plan throughJson(Plan plan) {
        try {
            return Plan.read(new ByteArrayInputStream(PlanStore.JSON.writeValueAsBytes(plan)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Matching matching() {
        return new Matching(before, after, snapshot);
    }

    public Verdict verdict(Consent consent) {
        Function<Plan, Verdict> judge =
                plan -> new Verdict(new Matching(before, plan, snapshot), EDITED, Map.of(), consent);
        Verdict verdict = judge.apply(after);
        if (pasts != null && verdict.needsReplay(true)) {
            verdict.offer(
                    new Replay(verdict, layout, consent, other -> judge.apply(session.plan(before, other)), pasts));
        }
        return verdict;
    }

    /** Empty: the edit keeps all state. */
    public String refusal() {
        Verdict verdict = verdict(NO_CONSENT);
        return verdict.refuses() ? new Report(session, verdict).refusal().getMessage() : "";
    }

    /** What a check prints for the statements. */
    public String lines(Consent consent) {
        return lines(verdict(consent));
    }

    public String lines(Verdict verdict) {
        verdict.record();
        return String.join(
                "\n",
                PlanStore.JSON.convertValue(
                        new Report(session, verdict).answer(snapshot, List.of()).get("statements"), String[].class));
    }

    /** The verdict as data, as a check gives it. */
    public JsonNode data(Consent consent) {
        Verdict verdict = verdict(consent);
        verdict.taken().record();
        return PlanStore.JSON.valueToTree(
                new Report(session, verdict).answer(snapshot, List.of()).get("verdict"));
    }

    /** What a start throws that is refused. */
    public Exception refuseStart() {
        return new Report(session, verdict(NO_CONSENT)).refusal();
    }

    /** The sources and operators with keys that continue from state, sorted. */
    public static List<String> kept(Verdict verdict) {
        return verdict.predecessors.keySet().stream()
                .filter(now -> now.stateful)
                .map(now -> now.label)
                .sorted()
                .collect(Collectors.toList());
    }
}
