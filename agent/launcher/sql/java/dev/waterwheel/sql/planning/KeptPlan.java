package dev.waterwheel.sql.planning;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.script.Statement;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.slf4j.LoggerFactory;

/**
 * The plan that the warm-up has made, for the start. It is the plan that the start would make if it follows from nothing but
 * script, configuration and {@link Layout}, and these are the same. It knows nothing of a snapshot: the start compares it with the real one.
 */
public final class KeptPlan {
    /** The launcher sets it for the warm-up. */
    public static final String PLAN_AHEAD = "waterwheel.plan-ahead";

    /** Say how a job is submitted and what it starts from. No plan depends on them. */
    private static final List<String> OF_SUBMISSION = List.of(
            PLAN_AHEAD,
            "$internal.pipeline.job-id",
            "execution.attached",
            "execution.shutdown-on-attached-exit",
            "execution.state-recovery.path",
            "execution.state-recovery.claim-mode",
            "execution.state-recovery.ignore-unclaimed-state");

    private static Session kept;
    private static List<Object> keptInputs;

    private KeptPlan() {}

    /** A batch plan has the time of its start in it. Functions and lasting catalogs can answer differently each time. */
    public static boolean followsFromInputs(Session session, Plan plan) {
        if (session.batch || !session.functions.isEmpty() || !session.usesOnlyBuiltIns()) {
            return false;
        }
        return plan.usedTables.stream()
                .allMatch(table -> Connectors.of(table.options).has(Trait.PLANS_ALONE));
    }

    /** Takes a session that nothing has compared with a snapshot, since that changes its graph. It returns that graph. */
    public static synchronized StreamGraph keep(Session session, Layout layout, Configuration config) {
        kept = session;
        keptInputs = inputsOf(session.script, layout, config);
        return session.job(layout).graph;
    }

    /** Null: no plan of this script, layout and configuration was kept. */
    public static synchronized Session take(
            List<Statement> script, Function<Session, Layout> layoutOf, Configuration config) {
        Session session = kept;
        kept = null;
        if (session == null || !keptInputs.equals(inputsOf(script, layoutOf.apply(session), config))) {
            return null;
        }
        StreamGraph graph = session.job(layoutOf.apply(session)).graph;
        Map<String, String> settings = config.toMap();
        for (String key : OF_SUBMISSION) {
            graph.getJobConfiguration().removeKey(key);
            if (settings.containsKey(key)) {
                graph.getJobConfiguration().setString(key, settings.get(key));
            }
        }
        graph.setSavepointRestoreSettings(SavepointRestoreSettings.fromConfiguration(config));
        LoggerFactory.getLogger(KeptPlan.class).info("The job gets the plan that the warm-up has made");
        return session;
    }

    private static List<Object> inputsOf(List<Statement> script, Layout layout, Configuration config) {
        Map<String, String> settings = config.toMap();
        settings.keySet().removeAll(OF_SUBMISSION);
        List<String> texts = script.stream()
                .map(statement -> statement.line + " " + statement.set + " " + statement.key + " " + statement.text())
                .collect(Collectors.toList());
        return List.of(texts, layout, settings);
    }
}
