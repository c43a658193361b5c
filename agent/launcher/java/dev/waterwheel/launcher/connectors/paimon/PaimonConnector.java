package dev.waterwheel.launcher.connectors.paimon;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SourceConnector;

public final class PaimonConnector implements SourceConnector {
    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.paimon.flink.source.");
    }
}
