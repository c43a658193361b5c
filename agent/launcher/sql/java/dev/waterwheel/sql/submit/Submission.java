package dev.waterwheel.sql.submit;

import dev.waterwheel.sql.check.Questions;
import dev.waterwheel.sql.keep.Consent;
import dev.waterwheel.sql.keep.Replay;
import dev.waterwheel.sql.keep.ReplayNotes;
import dev.waterwheel.sql.keep.Report;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plain.PlainPlan;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.SourceIdentities;
import dev.waterwheel.sql.planning.KeptPlan;
import dev.waterwheel.sql.planning.Layout;
import dev.waterwheel.sql.planning.RebuiltPlan;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.replay.InputPasts;
import dev.waterwheel.sql.replay.Pasts;
import dev.waterwheel.sql.replay.Rereading;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Variables;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.flink.client.program.StreamPlanEnvironment;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.slf4j.LoggerFactory;

/**
 * One start or check of a job with SQL. The script always has a dry run first. Catalogs and state storage change only after that has
 * passed, and never in a check.
 */
public final class Submission {
    private final StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    private final Configuration config = new Configuration((Configuration) env.getConfiguration());
    private final boolean checking = env instanceof StreamPlanEnvironment;
    private final List<Statement> script;
    private final Start start;
    private final Consent consent;
    private final SourceIdentities identities = new SourceIdentities();
    private final PlanStore store;
    private final Snapshot snapshot;

    /** The snapshot, or the one that the run that works will write. */
    private Snapshot compared;

    private final Set<String> done;

    public Submission(Start start) throws IOException {
        script = Statement.all(start.statements, Variables.of(config, start));
        this.start = start;
        consent = Consent.of(config, start);
        config.set(CoreOptions.DEFAULT_PARALLELISM, env.getParallelism());
        store = new PlanStore(config);
        snapshot = Snapshot.read(start.again ? "" : start.snapshot, checking);
        compared = snapshot;
        done = store.doneStatements();
    }

    public void run() throws Exception {
        Plan before = planOfSnapshot();
        done.addAll(before.done);
        if (config.containsKey(KeptPlan.PLAN_AHEAD)) {
            planAhead(before);
            return;
        }
        Session kept = KeptPlan.take(script, planned -> Layout.following(before, snapshot, planned), config);
        boolean fits = kept != null && !consent.way.equals(Consent.REPLAY);
        boolean isNewScript = Questions.isOfEdit(config) && !before.wasMadeOf(script);
        CatalogChanges dry = isNewScript ? CatalogChanges.dryRunOfNewScript(done) : CatalogChanges.dryRun(done);
        Session session = fits ? kept : new Session(config, script, dry);
        if (!before.wasMadeOf(script)) {
            session.order.check(!start.snapshot.isEmpty() || compared != snapshot);
        }
        Verdict verdict = judge(before, session);
        if (checking) {
            answer(session, verdict);
            return;
        }
        if (!start.again) {
            refuseUnproven(session, verdict);
            boolean isPlanned = !session.changes.unplannable();
            if (isPlanned) {
                Questions.askBeforeStart(config, session, verdict.matching);
            }
            store.markDone(done);
            if (!session.changes.pending.isEmpty()) {
                session = new Session(config, script, CatalogChanges.real(done, store::markDone));
                verdict = judge(before, session);
                refuseUnproven(session, verdict);
            }
            if (!isPlanned) {
                Questions.askBeforeStart(config, session, verdict.matching);
            }
            done.addAll(session.changes.ran);
            store.markDone(done);
            begin(verdict);
        }
        // Only a job that exists already has no verdict here, and Flink runs no second graph for it.
        StreamGraph graph = verdict == null ? session.job().graph : verdict.taken().matching.after.graph;
        env.configure(session.settings(), Thread.currentThread().getContextClassLoader());
        if (verdict != null && !verdict.accepted.isEmpty()) {
            leaveStateBehind(graph);
        }
        Outputs.attach(session, graph);
        env.executeAsync(graph);
    }

    /** Saves the plan, and makes its sources read from where a replay has begun. */
    private void begin(Verdict verdict) throws IOException {
        Plan plan = verdict.taken().matching.after;
        plan.done = done;
        if (verdict.accepted.equals(Consent.REPLAY)) {
            verdict.replay.begin();
        }
        store.write(plan);
        Rereading.rewind(plan);
    }

    /** Goes once through what the start does, without questions to other systems, and keeps a plan for it. */
    private void planAhead(Plan before) throws Exception {
        Session session = new Session(config, script, CatalogChanges.dryRun(done));
        Layout layout = Layout.following(before, snapshot, session);
        Plan plan = session.plan(before, layout);
        if (!session.batch) {
            Matching matching = new Matching(before, plan, compared);
            Wiring.connect(new Verdict(matching, Likeness.of(before, script, start), Map.of(), consent), snapshot);
            PlanStore.JSON.writeValueAsBytes(plan);
        }
        boolean keeps = KeptPlan.followsFromInputs(session, plan);
        env.executeAsync(
                keeps
                        ? KeptPlan.keep(new Session(config, script, CatalogChanges.dryRun(done)), layout, config)
                        : plan.graph);
    }

    private Plan planOfSnapshot() throws IOException {
        Plan saved = checking && !start.running.isEmpty() ? store.ofRun(start.running) : null;
        if (saved == null && snapshot.operators.isEmpty()) {
            return new Plan();
        }
        boolean ofTheRun = saved != null;
        saved = ofTheRun ? saved : PlanStore.planOf(start.snapshot);
        if (saved == null) {
            return RebuiltPlan.of(snapshot, config, script, start);
        }
        if ((saved.tree == null || Likeness.isOfAnotherFlink(saved)) && Likeness.of(saved, script, start).edited) {
            RebuiltPlan.renew(saved, config, start);
        } else if (saved.spellings.isEmpty() && Likeness.of(saved, script, start).edited) {
            saved.spellings = RebuiltPlan.planAgain(saved, config, start).spellings;
        }
        compared = ofTheRun ? Snapshot.expectedOf(saved) : snapshot;
        Rereading.close(saved, compared);
        return saved;
    }

    /** Gives each operator the id of the state that it takes. Null: the job cannot be planned yet. */
    private Verdict judge(Plan before, Session session) {
        if (session.batch) { // it takes no state
            boolean waitsForCatalogs = session.changes.unplannable() && !checking && !start.again;
            Plan plan = waitsForCatalogs ? new Plan() : session.plan(before);
            return new Verdict(new Matching(before, plan, compared), new Likeness(true, false), Map.of(), consent);
        } else if (session.changes.unplannable()) {
            return null;
        }
        Function<Layout, Verdict> planner = layout -> {
            Matching matching = new Matching(before, session.plan(before, layout), compared);
            identities.identify(matching, checking);
            return new Verdict(matching, Likeness.of(before, script, start), unreadable(matching), consent);
        };
        Layout layout = Layout.following(before, snapshot, session);
        Verdict verdict = planner.apply(layout);
        if (verdict.needsReplay(checking)) {
            Plan after = verdict.matching.after;
            String origin = compared == snapshot ? start.snapshot : start.running;
            Pasts pasts = new Pasts(before, after, compared, consent.since, new InputPasts(after, config, origin));
            verdict.offer(new Replay(verdict, layout, consent, planner, pasts));
        }
        if (verdict.requested && verdict.isProven() && !verdict.replay.isAllowed()) {
            throw session.inserts.keySet().iterator().next().refuse(ReplayNotes.refusal(verdict.replay));
        }
        boolean offersReplay = verdict.replay != null && verdict.replay.isPossible() && (checking || verdict.refuses());
        if (offersReplay) {
            verdict.replay.blocksExport = willBlockExport(verdict.replay);
        }
        Wiring.connect(verdict.taken(), snapshot);
        return verdict;
    }

    /** Reading the headers of all state takes time, which a start spends only on another Flink, or to do what a check has offered. */
    private Map<Plan.Operator, String> unreadable(Matching matching) {
        Map<Plan.Operator, String> reasons = new LinkedHashMap<>();
        if (checking
                || !consent.change.isEmpty()
                || !matching.before.flinkVersion.equals(matching.after.flinkVersion)) {
            matching.after.operators.stream()
                    .filter(matching.predecessors::containsKey)
                    .forEach(now -> reasons.put(now, snapshot.whyNotRestorable(matching.predecessors.get(now).id)));
            reasons.values().removeIf(String::isEmpty);
        }
        return reasons;
    }

    /** Flink itself refuses only state without an operator, and names no statement. */
    private static void refuseUnproven(Session session, Verdict verdict) {
        if (verdict != null && verdict.refuses()) {
            throw new Report(session, verdict).refusal();
        }
    }

    /** Some versions of Flink ask the graph, and others the environment. */
    private void leaveStateBehind(StreamGraph graph) {
        env.configure(new Configuration().set(StateRecoveryOptions.SAVEPOINT_IGNORE_UNCLAIMED_STATE, true));
        graph.setSavepointRestoreSettings(SavepointRestoreSettings.fromConfiguration(env.getConfiguration()));
    }

    private boolean willBlockExport(Replay replay) {
        try {
            return PlainPlan.willBeBlockedByReaders(
                    replay.verdict.matching.after,
                    config,
                    options -> new Session(options, script, CatalogChanges.dryRun(done)));
        } catch (IOException | RuntimeException | LinkageError e) { // an export would fail in the same way
            LoggerFactory.getLogger(Submission.class).warn("The plan of plain Flink cannot be made", e);
            return true;
        }
    }

    /** The answer of a check is the name of its job, as with the launcher's tools. */
    private void answer(Session session, Verdict verdict) throws Exception {
        List<String> asked =
                verdict == null ? List.of() : Questions.ask(config, session, verdict.taken().matching, store);
        String answer = PlanStore.JSON.writeValueAsString(new Report(session, verdict).answer(compared, asked));
        StreamGraph graph;
        if (session.changes.unplannable()) {
            env.fromSequence(0, 0).uid("unplanned").sinkTo(new DiscardingSink<>());
            graph = env.getStreamGraph();
        } else {
            graph = verdict.taken().matching.after.graph;
        }
        graph.setJobName(answer);
        env.executeAsync(graph);
    }
}
