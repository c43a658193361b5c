package dev.waterwheel.sql.connectors.postgres;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.regex.Pattern;

/** Asks PostgreSQL whether its log has what change capture needs. */
final class PostgresLog {
    private static final String WITHOUT_OLD_ROWS = "SELECT nspname, relname FROM pg_class JOIN pg_namespace n"
            + " ON n.oid = relnamespace WHERE relkind = 'r' AND relreplident <> 'f' ORDER BY 1, 2";

    private PostgresLog() {}

    static Finding ask(Connection connection, UsedTable table) throws SQLException {
        try (java.sql.Statement query = connection.createStatement()) {
            ResultSet level = query.executeQuery("SHOW wal_level");
            if (level.next() && !level.getString(1).equals("logical")) {
                return Finding.refused(
                        table,
                        "'hostname'",
                        "the server has wal_level = " + level.getString(1)
                                + ". Set wal_level = logical there, and restart the server");
            }
            if (table.options.getOrDefault("changelog-mode", "all").equalsIgnoreCase("upsert")) {
                return Finding.passed(table, "the database takes the login and has wal_level = logical");
            }
            Pattern captured = Pattern.compile(
                    table.options.get("schema-name") + "." + table.options.get("table-name"), Pattern.CASE_INSENSITIVE);
            ResultSet tables = query.executeQuery(WITHOUT_OLD_ROWS);
            while (tables.next()) {
                if (captured.matcher(tables.getString(1) + "." + tables.getString(2))
                        .matches()) {
                    return Finding.refused(
                            table,
                            "'table-name'",
                            "the log lacks the old rows of " + table.named("table", tables.getString(2))
                                    + ", so its first update would fail the job. Run ALTER TABLE … REPLICA IDENTITY FULL"
                                    + " there, or set 'changelog-mode' = 'upsert'");
                }
            }
            return Finding.passed(
                    table, "the database takes the login, has wal_level = logical, and logs whole old rows");
        }
    }
}
