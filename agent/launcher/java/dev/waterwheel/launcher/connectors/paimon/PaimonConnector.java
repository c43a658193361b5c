package dev.waterwheel.launcher.connectors.paimon;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.connectors.WatchedJob;
import java.util.Optional;

public final class PaimonConnector implements SourceConnector {
    @Override
    public Optional<AskedSource> watchPosition(Object part, WatchedJob job) {
        boolean followsTable = Connectors.isCalled(part, "ContinuousFileStoreSource")
                || Connectors.isCalled(part, "AlignedContinuousFileStoreSource");
        return followsTable ? Optional.of(new TableSource(part)) : Optional.empty();
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.paimon.flink.source.");
    }
}
