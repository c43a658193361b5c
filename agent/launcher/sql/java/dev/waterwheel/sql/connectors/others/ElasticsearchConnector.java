package dev.waterwheel.sql.connectors.others;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.Trait;

/** Indexes of Elasticsearch. */
public final class ElasticsearchConnector extends NamedConnector implements SinkConnector {
    public ElasticsearchConnector() {
        super("elasticsearch-7", "Elasticsearch", Trait.BLIND_TO_WATERMARKS);
    }
}
