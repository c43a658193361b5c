package dev.waterwheel.launcher.submit;

import dev.waterwheel.launcher.connectors.Claims;
import dev.waterwheel.launcher.connectors.JobInput;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** One job on its way through the {@link Step}s, at a start or in a check. */
final class Passage {
    final StreamGraph graph;
    final Configuration config;
    final ClassLoader classes;
    final StateGuard guard;

    /** See {@link Cluster#checkpoints}. */
    final String checkpoints;

    boolean isChecked;

    /** What a check compares the job with; null: nothing. A start has its snapshot in the configuration. */
    String snapshot;

    /** Whether {@link FirstCheckpoints} are to follow the submission. */
    boolean checkpointsEarly;

    /** Null in a check. */
    JobInput input;

    /** Null in a check. */
    Submitter submitter;

    /** Null: the job has none, or the agent has not asked. */
    Claims claims;

    Passage(StreamGraph graph, Configuration config, ClassLoader classes, StateGuard guard, String checkpoints) {
        this.graph = graph;
        this.config = config;
        this.classes = classes;
        this.guard = guard;
        this.checkpoints = checkpoints;
    }

    StateOptions stateOptions() {
        return StateOptions.of(graph, config);
    }

    /** Adds the claims to the answer of a check. Takes whether the job's name is an answer already. */
    void answerWithClaims(boolean hasAnswer) throws IOException {
        if (claims != null) {
            ObjectNode answer = (ObjectNode) Answer.JSON.readTree(hasAnswer ? graph.getJobName() : "{}");
            answer.set("claims", Answer.JSON.valueToTree(claims.describe()));
            graph.setJobName(answer.toString());
        }
    }

    /** The answer of a check is the name of the job in its plan. */
    void answerWith(Map<String, ?> answer) throws IOException {
        graph.setJobName(Answer.JSON.writeValueAsString(answer));
    }
}
