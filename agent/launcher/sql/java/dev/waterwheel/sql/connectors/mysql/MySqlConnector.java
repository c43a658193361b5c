package dev.waterwheel.sql.connectors.mysql;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.connectors.cdc.CaptureConnector;
import dev.waterwheel.sql.connectors.cdc.CaptureOptions;
import dev.waterwheel.sql.connectors.jdbc.DatabaseServer;
import dev.waterwheel.sql.connectors.jdbc.Dialect;
import java.io.IOException;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The changes of tables in MySQL. */
public final class MySqlConnector extends CaptureConnector {
    private static final int FIRST_ID_OF_TRIES = 1_000_000_000;

    public MySqlConnector() {
        super(
                "mysql-cdc",
                "MySQL",
                Trait.NO_LOOKUPS,
                Trait.BLIND_TO_WATERMARKS,
                Trait.READS_BY_NAME,
                Trait.ASKED_BEFORE_A_START);
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new DatabaseServer(options, Dialect.MYSQL.makeUrl(options, ""), MySqlConnector::askLog);
    }

    @Override
    public List<List<String>> askColumns(Map<String, String> options, String question, Duration limit)
            throws IOException {
        return new DatabaseServer(options, Dialect.MYSQL.makeUrl(options, ""), null)
                .askColumns("", (database, table) -> MySqlNeeds.captures(options, database, table), limit);
    }

    private static List<Finding> askLog(Connection connection, List<UsedTable> sources) throws SQLException {
        MySqlFacts facts = MySqlFacts.ask(
                connection, table -> sources.stream().anyMatch(source -> MySqlNeeds.captures(source, table)));
        return MySqlNeeds.judge(facts, sources);
    }

    /** The incremental source can connect to the log for a moment, so it gets an id far from those that people choose. */
    @Override
    public Map<String, String> makeHarmless(Map<String, String> options) {
        Map<String, String> harmless = CaptureOptions.readOnlyRows(options);
        harmless.put("server-id", Integer.toString(FIRST_ID_OF_TRIES + new SecureRandom().nextInt(FIRST_ID_OF_TRIES)));
        if (MySqlNeeds.isIncremental(options)) {
            harmless.remove(CaptureOptions.SNAPSHOT_MODE);
            harmless.put(CaptureOptions.INCREMENTAL, "true");
            harmless.put(CaptureOptions.STARTUP, "snapshot");
            harmless.put(CaptureOptions.SKIPS_BACKFILL, "true");
        } else {
            harmless.put("debezium.snapshot.locking.mode", "none"); // Its lock would stop the database's writers.
        }
        return harmless;
    }
}
