package dev.waterwheel.sql.connectors.postgres;

import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.cdc.CaptureConnector;
import dev.waterwheel.sql.connectors.jdbc.DatabaseServer;
import dev.waterwheel.sql.connectors.jdbc.Dialect;
import java.util.Map;

/** The changes of tables in PostgreSQL. */
public final class PostgresConnector extends CaptureConnector {
    public PostgresConnector() {
        super("postgres-cdc", "PostgreSQL", Trait.NO_LOOKUPS, Trait.BLIND_TO_WATERMARKS, Trait.READS_BY_NAME);
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new DatabaseServer(
                options,
                Dialect.POSTGRESQL.makeUrl(options, options.getOrDefault("database-name", "")),
                PostgresLog::ask);
    }
}
