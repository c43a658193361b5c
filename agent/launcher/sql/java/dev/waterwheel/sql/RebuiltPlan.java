package dev.waterwheel.sql;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;

/** The plan of a snapshot that has none: an older agent or a plain Flink wrote it, or it was copied by hand. */
final class RebuiltPlan {
    private RebuiltPlan() {}

    /** Plans the statements that wrote the snapshot again. Where the agent names no others, these are the job's own. */
    static Plan of(Snapshot snapshot, Configuration config, List<Statement> own, Start start) {
        List<Statement> script = start.writer == null ? own : Statement.all(start.writer, Variables.of(config, start));
        // Flink's ids depend on the parallelism, by way of the chains of operators.
        Set<Integer> parallelisms = new TreeSet<>(Comparator.reverseOrder());
        snapshot.operators.values().forEach(state -> parallelisms.add(state.getParallelism()));
        parallelisms.add(config.get(CoreOptions.DEFAULT_PARALLELISM));
        Plan plan = null;
        for (int parallelism : parallelisms) {
            try {
                plan = plan(new Configuration(config).set(CoreOptions.DEFAULT_PARALLELISM, parallelism), script);
            } catch (StatementException e) {
                throw script == own ? e : own.get(0).refuse("the job's state has no plan yet, and the statements that wrote it do not run with this spec. "
                        + "Restart the job once with its previous spec, then apply the change");
            }
            if (identify(plan, snapshot)) {
                return plan;
            }
        }
        plan.operators.clear(); // equal ids in different graphs prove nothing
        return plan;
    }

    private static Plan plan(Configuration config, List<Statement> script) {
        Session session = new Session(config, script, CatalogChanges.ranBefore());
        Plan plan = session.batch || session.changes.unplannable() ? new Plan() : new Operators(session, new Plan()).plan;
        plan.done = session.changes.ran;
        return plan;
    }

    /** Gives the operators our ids or Flink's, and reports whether these are the snapshot's. */
    private static boolean identify(Plan plan, Snapshot snapshot) {
        Uids.generate(plan.operators, Set.of());
        if (plan.operators.stream().anyMatch(operator -> snapshot.operators.containsKey(operator.id))) {
            return true;
        }
        Set<String> ids = new HashSet<>();
        for (Plan.Operator operator : plan.operators) {
            operator.id = operator.position;
            operator.uid = null;
            ids.add(operator.id);
        }
        return snapshot.operators.keySet().stream().filter(snapshot::hasState).allMatch(ids::contains);
    }
}
