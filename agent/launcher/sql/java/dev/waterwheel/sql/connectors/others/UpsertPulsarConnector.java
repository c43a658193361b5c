package dev.waterwheel.sql.connectors.others;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;

/** Topics of Pulsar in which the newest record of a key is its row. */
public final class UpsertPulsarConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public UpsertPulsarConnector() {
        super("upsert-pulsar", "Pulsar");
    }

    @Override
    public Changes giveChanges(boolean streamsByKey) {
        return Changes.UPSERTS;
    }
}
