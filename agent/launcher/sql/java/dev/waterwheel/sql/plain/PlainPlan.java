package dev.waterwheel.sql.plain;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.Uids;
import dev.waterwheel.sql.planning.RebuiltPlan;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Variables;
import dev.waterwheel.sql.speed.Speed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;

/** Proves that a job can leave: a Flink without our jars plans its script so that all of its state has a place. */
public final class PlainPlan {
    /**
     * Plain Flink cannot share a reader between some INSERTs only, as a job does after a replay. Without the first of these options it
     * still merges equal steps with their readers. Without the second it shares nothing.
     */
    private static final List<String> REUSES =
            List.of("table.optimizer.reuse-source-enabled", "table.optimizer.reuse-sub-plan-enabled");

    private PlainPlan() {}

    public static Map<String, Object> answer(Start start, Configuration options) throws IOException {
        List<Statement> script = Statement.all(start.statements, Variables.of(options, start));
        Snapshot snapshot = Snapshot.read(start.snapshot, false);
        Plan saved = PlanStore.planOf(start.snapshot);
        if (saved == null) {
            saved = RebuiltPlan.of(snapshot, options, script, start);
        }
        return answer(script, start, options, saved, snapshot);
    }

    /** Has either the obstacles, or the script and its operators. No option counts but those that plain Flink will get. */
    static Map<String, Object> answer(
            List<Statement> script, Start start, Configuration options, Plan saved, Snapshot snapshot) {
        if (Likeness.of(saved, script, start).edited) {
            return refusal(PlainObstacle.Kind.OTHER_SQL, List.of());
        }
        Set<String> replayed = findOwnReaders(saved);
        joinReaders(saved);
        List<Statement> needed = script.stream().filter(PlainScript::isNeeded).collect(Collectors.toList());
        Session session = new Session(options, needed, CatalogChanges.ofRunningJob());
        if (session.changes.unplannable()) {
            return refusal(PlainObstacle.Kind.CATALOG, List.copyOf(session.changes.pending));
        }
        List<Statement> unwritable = PlainScript.unwritableInserts(session);
        if (!unwritable.isEmpty()) {
            return refusal(PlainObstacle.Kind.TABLE_FROM_QUERY, unwritable);
        }
        Plan plan = session.plan(saved);
        List<Statement> ordered = PlainScript.withInsertsLast(needed);
        if (!ordered.equals(needed) && !plansTheSame(ordered, options, plan)) {
            return refusal(PlainObstacle.Kind.ORDER, List.of());
        }
        ordered.removeAll(session.changes.skipped); // a DROP in a lasting catalog must not run again
        String text = PlainScript.text(ordered, script, start);
        PlainOperators plain = new PlainOperators(saved, snapshot, plan);
        if (plain.obstacles.isEmpty()) {
            return Map.of("operators", plain.restored, "script", text);
        }
        for (String reuse : REUSES) {
            Session apart = new Session(turnOff(reuse, options), needed, CatalogChanges.ofRunningJob());
            PlainOperators split = new PlainOperators(saved, snapshot, apart.plan(saved));
            if (split.obstacles.isEmpty()) {
                return Map.of("operators", split.restored, "script", "SET '" + reuse + "' = 'false';\n" + text);
            }
        }
        boolean mergesReaders = plain.obstacles.stream().anyMatch(found -> found.kind == PlainObstacle.Kind.SOURCE);
        if (mergesReaders && !replayed.isEmpty()) {
            List<Integer> lines = replayed.stream()
                    .flatMap(table -> plan.inserts.get(table).lines.stream())
                    .collect(Collectors.toList());
            return Map.of("obstacles", List.of(new PlainObstacle(PlainObstacle.Kind.REPLAY, lines)));
        }
        return Map.of("obstacles", plain.obstacles);
    }

    /** Whether the readers of a plan that has not run yet will keep its state from leaving. The planner takes a configuration. */
    public static boolean willBeBlockedByReaders(
            Plan planned, Configuration config, Function<Configuration, Session> planner) throws IOException {
        if (findOwnReaders(planned).isEmpty()) {
            return false;
        }
        Plan saved = Plan.read(new ByteArrayInputStream(PlanStore.JSON.writeValueAsBytes(planned)));
        Uids.generate(saved.operators, Set.of());
        joinReaders(saved);
        Snapshot snapshot = Snapshot.expectedOf(saved);
        Configuration options = Speed.withoutRules(config);
        List<Configuration> ways = new ArrayList<>(List.of(options));
        REUSES.forEach(reuse -> ways.add(0, turnOff(reuse, options))); // the likeliest first, since each costs a plan
        return ways.stream()
                .map(way ->
                        new PlainOperators(saved, snapshot, planner.apply(way).plan(saved)))
                .allMatch(plain -> plain.obstacles.stream().anyMatch(found -> found.kind != PlainObstacle.Kind.CHAIN));
    }

    /** The identities of the tables that a replay has given another reader than the oldest. */
    private static Set<String> findOwnReaders(Plan plan) {
        int oldest = plan.inserts.values().stream()
                .mapToInt(inserts -> inserts.reader)
                .min()
                .orElse(0);
        return plan.inserts.keySet().stream()
                .filter(table -> plan.inserts.get(table).reader != oldest)
                .collect(Collectors.toSet());
    }

    /** Plain Flink plans all INSERTs together. */
    private static void joinReaders(Plan saved) {
        saved.inserts.values().forEach(inserts -> inserts.reader = 0);
        saved.operators.forEach(operator -> operator.reader = 0);
    }

    private static Configuration turnOff(String option, Configuration options) {
        Configuration without = new Configuration(options);
        without.setString(option, "false");
        return without;
    }

    private static Map<String, Object> refusal(PlainObstacle.Kind kind, List<Statement> statements) {
        List<Integer> lines =
                statements.stream().map(statement -> statement.line).collect(Collectors.toList());
        return Map.of("obstacles", Set.of(new PlainObstacle(kind, lines)));
    }

    /** A later USE, ALTER or DROP can give the names in an INSERT another meaning. */
    private static boolean plansTheSame(List<Statement> ordered, Configuration options, Plan written) {
        try {
            Session session = new Session(options, ordered, CatalogChanges.ofRunningJob());
            return essenceOf(session.plan(written)).equals(essenceOf(written));
        } catch (StatementException e) {
            return false;
        }
    }

    private static Map<String, String> essenceOf(Plan plan) {
        Map<String, String> essence = new HashMap<>();
        plan.tables.forEach((name, table) -> essence.put(name, table.definition));
        plan.operators.forEach(operator -> essence.put(operator.position, operator.exact));
        return essence;
    }
}
