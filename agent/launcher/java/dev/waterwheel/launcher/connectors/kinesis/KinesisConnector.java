package dev.waterwheel.launcher.connectors.kinesis;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SourceConnector;

public final class KinesisConnector implements SourceConnector {
    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.flink.connector.kinesis.source.KinesisStreamsSource");
    }
}
