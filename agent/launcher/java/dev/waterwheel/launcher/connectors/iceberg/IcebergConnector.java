package dev.waterwheel.launcher.connectors.iceberg;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.connectors.SourceConnector;
import java.util.Optional;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

public final class IcebergConnector implements SourceConnector, SinkConnector {
    private static final String BEFORE_TABLE = "IcebergSink ";

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.iceberg.flink.source.IcebergSource");
    }

    @Override
    public void guardCommits(StreamGraph graph, Configuration config, String checkpoints, ClassLoader classes) {
        IcebergCommitters.wrap(graph, config, classes);
    }

    /** Later versions of Iceberg have a factory, whose name begins in the same way. */
    @Override
    public boolean commitsById(Object operator) {
        return operator.getClass().getName().contains(".IcebergFilesCommitter");
    }

    /** A program can put a prefix before the sink's name. */
    @Override
    public Optional<String> nameTable(StreamGraph graph, StreamNode end) {
        String name = Sinks.nameOf(end);
        int at = name.indexOf(BEFORE_TABLE);
        boolean isOwnEnd = at >= 0 && Connectors.isCalled(Sinks.codeOf(end), "DiscardingSink");
        return isOwnEnd ? Optional.of(name.substring(at + BEFORE_TABLE.length())) : Optional.empty();
    }
}
