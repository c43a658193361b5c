package dev.waterwheel.launcher.stop;

import dev.waterwheel.internals.Fields;
import java.util.List;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractUdfStreamOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;

/** Judges what happens before the sinks when a job processes the rows since its last checkpoint again. */
public final class Reprocessing {
    /** These sources give the same from a checkpoint as from a savepoint. A name that ends in a dot stands for a package. */
    private static final List<String> REWINDING = List.of(
            "dev.waterwheel.sql.",
            "org.apache.flink.api.connector.source.lib.NumberSequenceSource",
            "org.apache.flink.cdc.connectors.",
            "org.apache.flink.connector.datagen.",
            "org.apache.flink.connector.file.src.FileSource",
            "org.apache.flink.connector.kafka.",
            "org.apache.flink.connector.kinesis.source.KinesisStreamsSource",
            "org.apache.flink.streaming.api.functions.source.FromElementsFunction",
            "org.apache.flink.streaming.api.functions.source.InputFormatSourceFunction",
            "org.apache.flink.streaming.api.functions.source.datagen.",
            "org.apache.flink.streaming.api.functions.source.legacy.FromElementsFunction",
            "org.apache.flink.streaming.api.functions.source.legacy.InputFormatSourceFunction",
            "org.apache.flink.streaming.connectors.kafka.FlinkKafkaConsumer",
            "org.apache.iceberg.flink.source.IcebergSource",
            "org.apache.paimon.flink.source.");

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
        String name = sourceOf(node).getClass().getName();
        return REWINDING.stream().anyMatch(known -> known.endsWith(".") ? name.startsWith(known) : name.equals(known));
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
