package dev.waterwheel.sql.connectors.mysql;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.cdc.CaptureConnector;
import dev.waterwheel.sql.connectors.jdbc.DatabaseServer;
import dev.waterwheel.sql.connectors.jdbc.Dialect;
import java.util.Map;

/** The changes of tables in MySQL. */
public final class MySqlConnector extends CaptureConnector {
    public MySqlConnector() {
        super("mysql-cdc", "MySQL", Trait.NO_LOOKUPS, Trait.BLIND_TO_WATERMARKS, Trait.READS_BY_NAME);
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new DatabaseServer(
                options,
                Dialect.MYSQL.makeUrl(options, ""),
                (connection, table) -> Finding.passed(table, "the database takes the login"));
    }
}
