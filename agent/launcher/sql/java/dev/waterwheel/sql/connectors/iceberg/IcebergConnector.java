package dev.waterwheel.sql.connectors.iceberg;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.Writing;
import java.util.Map;

/** Tables of a lake in Iceberg. */
public final class IcebergConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public IcebergConnector() {
        super("iceberg", "Iceberg", Trait.READS_BY_NAME, Trait.DECLARED_IN_SCRIPT, Trait.FOUND_BY_NAME);
    }

    @Override
    public boolean hasHarmlessCatalog() {
        return true;
    }

    /** A key alone replaces nothing: without upserts, an inserted row deletes no earlier one. */
    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        String upserts = options.getOrDefault("upsert-enabled", options.get("write.upsert.enabled"));
        if (!Boolean.parseBoolean(upserts)) {
            return Writing.APPENDS;
        }
        return hasKey ? Writing.REPLACES : Writing.NOT_KNOWN;
    }
}
