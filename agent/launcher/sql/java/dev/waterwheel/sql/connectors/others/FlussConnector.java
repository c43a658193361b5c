package dev.waterwheel.sql.connectors.others;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;

/** Tables of Fluss. */
public final class FlussConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public FlussConnector() {
        super("fluss", "Fluss");
    }

    @Override
    public Changes giveChanges(boolean streamsByKey) {
        return streamsByKey ? Changes.UPSERTS : null;
    }
}
