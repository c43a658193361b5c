package dev.waterwheel.sql.connectors.iceberg;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;

/** Tables of a lake in Iceberg. */
public final class IcebergConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public IcebergConnector() {
        super("iceberg", "Iceberg", Trait.READS_BY_NAME, Trait.DECLARED_IN_SCRIPT, Trait.FOUND_BY_NAME);
    }

    @Override
    public boolean hasHarmlessCatalog() {
        return true;
    }
}
