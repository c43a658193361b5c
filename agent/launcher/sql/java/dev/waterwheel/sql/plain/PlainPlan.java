package dev.waterwheel.sql.plain;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.planning.RebuiltPlan;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Variables;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;

/** Proves that a job can leave: a Flink without our jars plans its script so that all of its state has a place. */
public final class PlainPlan {
    private static final String SHARED_READERS = "table.optimizer.reuse-source-enabled";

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
        saved.inserts.values().forEach(inserts -> inserts.reader = 0); // plain Flink plans all together
        saved.operators.forEach(operator -> operator.reader = 0);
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
        PlainOperators plain = new PlainOperators(saved, snapshot, plan);
        String moreOptions = "";
        if (!plain.obstacles.isEmpty()) {
            PlainOperators apart = withAReaderForEachUse(needed, options, saved, snapshot);
            if (!apart.obstacles.isEmpty()) {
                return Map.of("obstacles", plain.obstacles);
            }
            plain = apart;
            moreOptions = "SET '" + SHARED_READERS + "' = 'false';\n";
        }
        ordered.removeAll(session.changes.skipped); // a DROP in a lasting catalog must not run again
        return Map.of("operators", plain.restored, "script", moreOptions + PlainScript.text(ordered, script, start));
    }

    /** Plain Flink cannot share a reader between some INSERTs only, as a job does after a replay. */
    private static PlainOperators withAReaderForEachUse(
            List<Statement> script, Configuration options, Plan saved, Snapshot snapshot) {
        Configuration apart = new Configuration(options);
        apart.setString(SHARED_READERS, "false");
        Session session = new Session(apart, script, CatalogChanges.ofRunningJob());
        return new PlainOperators(saved, snapshot, session.plan(saved));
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
