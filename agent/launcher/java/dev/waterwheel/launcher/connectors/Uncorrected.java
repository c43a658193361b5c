package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.cluster.Outline;
import java.io.IOException;
import java.util.Optional;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.LoggerFactory;

/** Refuses a job with a source that can lose changes at a restore. */
public final class Uncorrected extends IOException {
    private static final long serialVersionUID = 1;

    private Uncorrected(String operator, String connector) {
        super("the classes of " + connector + " cannot be corrected, so a restore of \"" + operator
                + "\" could lose changes. They are in Flink's lib, in a signed or relocated jar, or of another release."
                + " Remove them there, and add " + connector + " to spec.connectors");
    }

    public static void refuseAny(StreamGraph graph) throws Uncorrected {
        for (StreamNode node : Outline.nodesOf(graph)) {
            Optional<String> connector = findIn(node);
            if (connector.isPresent()) {
                throw new Uncorrected(node.getOperatorName(), connector.get());
            }
        }
    }

    /** Returns the name of the node's connector. */
    static Optional<String> findIn(StreamNode node) {
        try {
            return Connectors.askAboutParts(node, SourceConnector::findUncorrected);
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(Uncorrected.class)
                    .warn("It is not known whether {} is corrected: {}", node.getOperatorName(), e.getClass());
            return Optional.empty();
        }
    }
}
