package dev.waterwheel.launcher.connectors.iceberg;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.connectors.SourceConnector;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;

public final class IcebergConnector implements SourceConnector, SinkConnector {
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
}
