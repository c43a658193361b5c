package dev.waterwheel.launcher.stop;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.connectors.Connectors;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractUdfStreamOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;

/** Judges what happens before the sinks when a job processes the rows since its last checkpoint again. */
public final class Reprocessing {
    private Reprocessing() {}

    /** The harm that it can do, as flink.SwitchObstacle; empty: each source rewinds, and no operator is made to call a service. */
    public static String harmIn(StreamGraph graph) {
        if (graph.getStreamNodes().stream().anyMatch(node -> node.getInEdges().isEmpty() && !rewinds(node))) {
            return "UnknownSource";
        }
        return graph.getStreamNodes().stream().anyMatch(Reprocessing::isAsyncIo) ? "AsyncIO" : "";
    }

    private static boolean isAsyncIo(StreamNode node) {
        Object factory = node.getOperatorFactory();
        return factory != null && factory.getClass().getSimpleName().contains("AsyncWait");
    }

    private static boolean rewinds(StreamNode node) {
        Object source = sourceOf(node);
        return Connectors.SOURCES.stream().anyMatch(connector -> connector.rewinds(source));
    }

    /** The node itself if no source is found in it. */
    private static Object sourceOf(StreamNode node) {
        Object factory = node.getOperatorFactory();
        if (factory instanceof SimpleOperatorFactory && node.getOperator() instanceof AbstractUdfStreamOperator) {
            return ((AbstractUdfStreamOperator<?, ?>) node.getOperator()).getUserFunction();
        }
        return Fields.find(factory, Source.class::isInstance).stream()
                .findFirst()
                .orElse(node);
    }
}
