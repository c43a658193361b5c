package dev.waterwheel.sql.connectors.others;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;

/** Collections of MongoDB. */
public final class MongoConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public MongoConnector() {
        super("mongodb", "MongoDB", Trait.BLIND_TO_WATERMARKS, Trait.READS_BY_NAME);
    }
}
