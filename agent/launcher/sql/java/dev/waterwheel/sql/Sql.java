package dev.waterwheel.sql;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.apache.flink.client.program.StreamPlanEnvironment;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;

/**
 * The program of a job that has SQL instead of a jar. Its arguments are the statements, as the agent has split them, and a
 * {@link Start}. All INSERTs become one job.
 *
 * <p>The script always has a dry run first. Catalogs and state storage change only after that has passed, and never in a check.
 */
public final class Sql {
    private final StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    private final Configuration config = new Configuration((Configuration) env.getConfiguration());
    private final boolean checking = env instanceof StreamPlanEnvironment;
    private final List<Statement> script;
    private final Start start;
    private final PlanStore store;
    private final Snapshot snapshot;
    private final Set<String> done;

    private Sql(String steps, Start start) throws IOException {
        script = Statement.all(PlanStore.JSON.readTree(steps), Variables.of(config, start));
        this.start = start;
        config.set(CoreOptions.DEFAULT_PARALLELISM, env.getParallelism());
        store = new PlanStore(config);
        snapshot = Snapshot.read(start.again ? "" : start.snapshot, checking);
        done = store.doneStatements();
    }

    public static void main(String[] args) throws Exception {
        Start start = PlanStore.JSON.readValue(args.length > 1 ? args[1] : "{}", Start.class);
        new Sql(args[0], start).run();
    }

    private void run() throws Exception {
        Plan before = planOfSnapshot();
        done.addAll(before.done);
        Session session = new Session(config, script, CatalogChanges.dryRun(done));
        if (!before.script.equals(Statement.digest(script)) && !before.normalized.equals(Statement.normalizedDigest(script))) {
            session.order.check(!start.snapshot.isEmpty());
        }
        Matching matching = match(before, session);
        if (checking) {
            answer(session, matching);
            return;
        }
        if (!start.again) {
            refuseLoss(session, matching);
            store.markDone(done);
            if (!session.changes.pending.isEmpty()) {
                if (!session.changes.unplannable()) {
                    session.job(); // a wrong sink fails here, while the catalogs are unchanged
                }
                session = new Session(config, script, CatalogChanges.real(done, store));
                matching = match(before, session);
                refuseLoss(session, matching);
            }
            done.addAll(session.changes.ran);
            store.markDone(done);
            matching.after.done = done;
            store.write(matching.after);
        }
        env.configure(session.settings(), Thread.currentThread().getContextClassLoader());
        env.executeAsync(session.job().graph);
    }

    private Plan planOfSnapshot() throws IOException {
        if (snapshot.operators.isEmpty()) {
            return new Plan();
        }
        Plan saved = PlanStore.planOf(start.snapshot);
        return saved != null ? saved : RebuiltPlan.of(snapshot, config, script, start);
    }

    /** Gives each operator the id of the state that it takes. Null: the job cannot be planned yet. */
    private Matching match(Plan before, Session session) {
        if (session.batch) {
            return new Matching(before, new Plan(), snapshot); // it takes no state
        } else if (session.changes.unplannable()) {
            return null;
        }
        Operators operators = new Operators(session, before);
        Matching matching = new Matching(before, operators.plan, snapshot);
        operators.restore(Uids.assign(matching, snapshot), snapshot);
        return matching;
    }

    /** Flink itself refuses only state without an operator, and names no statement. */
    private void refuseLoss(Session session, Matching matching) {
        List<String> lost = new Report(session, matching).losses();
        if (!lost.isEmpty() && !start.allowLoss) {
            Plan.Inserts first = matching.after.inserts.get(matching.losses.get(0).table);
            Statement at = script.stream().filter(statement -> first == null || first.lines.contains(statement.line)).findFirst().orElseThrow();
            throw at.refuse("the SQL cannot take all state of the job: " + String.join("; ", lost)
                    + ". Set the statements back, or give up that state with spec.allowNonRestoredState");
        }
    }

    /** The answer of a check is the name of its job, as with the launcher's tools. */
    private void answer(Session session, Matching matching) throws Exception {
        String answer = PlanStore.JSON.writeValueAsString(new Report(session, matching).answer(snapshot));
        StreamGraph graph;
        if (session.changes.unplannable()) {
            env.fromSequence(0, 0).uid("unplanned").sinkTo(new DiscardingSink<>());
            graph = env.getStreamGraph();
        } else {
            graph = session.job().graph;
        }
        graph.setJobName(answer);
        env.executeAsync(graph);
    }
}
