package dev.waterwheel.sql.connectors.others;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.cdc.CaptureConnector;

/** The changes of collections in MongoDB. */
public final class MongoCaptureConnector extends CaptureConnector {
    public MongoCaptureConnector() {
        super("mongodb-cdc", "MongoDB", Trait.NO_LOOKUPS, Trait.READS_BY_NAME);
    }

    @Override
    public Changes giveChanges(boolean streamsByKey) {
        return Changes.UPSERTS;
    }
}
