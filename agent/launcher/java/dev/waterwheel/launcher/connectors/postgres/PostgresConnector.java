package dev.waterwheel.launcher.connectors.postgres;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Claim;
import dev.waterwheel.launcher.connectors.WatchedJob;
import dev.waterwheel.launcher.connectors.cdc.ChangeCapture;
import dev.waterwheel.launcher.connectors.cdc.LogSource;
import dev.waterwheel.launcher.connectors.postgres.hooks.Streaming;
import dev.waterwheel.launcher.patch.Patches;
import java.util.Optional;

public final class PostgresConnector extends ChangeCapture {
    @Override
    public Optional<Claim> findClaim(Object part) {
        return LogSource.reads(part, "Postgres") ? Optional.of(new SlotSource(part).claim()) : Optional.empty();
    }

    @Override
    public void correctClasses(Patches classes) {
        Corrections.apply(classes);
    }

    @Override
    public Optional<String> findUncorrected(Object part) {
        boolean hasFault = LogSource.reads(part, "Postgres") && !isCorrected(part, Corrections.OFFSET, Streaming.class);
        return hasFault ? Optional.of("postgres-cdc") : Optional.empty();
    }

    @Override
    public Optional<AskedSource> watchPosition(Object part, WatchedJob job) {
        return LogSource.reads(part, "Postgres") ? Optional.of(new SlotSource(part)) : Optional.empty();
    }
}
