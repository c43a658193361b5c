package dev.waterwheel.sql.connectors.jdbc;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Reads the columns of one table from a database's catalog: table, column, type, place in the key, and whether it needs quotes. */
final class DatabaseColumns {
    private static final String POSTGRESQL_TABLES = "SELECT n.nspname, c.relname FROM pg_class c"
            + " JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f')";

    /** A domain counts as its base type. */
    private static final String POSTGRESQL_COLUMNS =
            "SELECT a.attname, 'postgres:' || CASE t.typtype WHEN 'e' THEN 'enum'"
                    + " WHEN 'd' THEN format_type(t.typbasetype, t.typtypmod) ELSE format_type(a.atttypid, a.atttypmod) END,"
                    + " COALESCE((SELECT array_position(k.conkey, a.attnum) FROM pg_constraint k"
                    + " WHERE k.conrelid = c.oid AND k.contype = 'p'), 0),"
                    + " (a.attname !~ '^[a-z_][a-z0-9_]*$' OR a.attname::text IN"
                    + " (SELECT word FROM pg_get_keywords() WHERE catcode IN ('R', 'T')))::text"
                    + " FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace"
                    + " JOIN pg_type t ON t.oid = a.atttypid"
                    + " WHERE n.nspname = ? AND c.relname = ? AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum";

    private static final String MYSQL_TABLES = "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES";

    private static final String MYSQL_COLUMNS = "SELECT c.COLUMN_NAME, CONCAT('mysql:', c.COLUMN_TYPE),"
            + " COALESCE((SELECT k.SEQ_IN_INDEX FROM information_schema.STATISTICS k WHERE k.INDEX_NAME = 'PRIMARY'"
            + " AND k.TABLE_SCHEMA = c.TABLE_SCHEMA AND k.TABLE_NAME = c.TABLE_NAME AND k.COLUMN_NAME = c.COLUMN_NAME), 0), 'false'"
            + " FROM information_schema.COLUMNS c WHERE c.TABLE_SCHEMA = ? AND c.TABLE_NAME = ? ORDER BY c.ORDINAL_POSITION";

    private final Connection connection;
    private final boolean isMySql;
    private final Duration timeout;

    DatabaseColumns(Connection connection, Dialect dialect, Duration timeout) {
        this.connection = connection;
        this.isMySql = dialect == Dialect.MYSQL;
        this.timeout = timeout;
    }

    /** Finds the table as a query of the connector jdbc would. */
    List<List<String>> readNamed(String name) throws SQLException {
        String query = isMySql
                ? MYSQL_TABLES + " WHERE TABLE_SCHEMA = DATABASE() AND TABLE_NAME = ?"
                : POSTGRESQL_TABLES + " AND c.oid = to_regclass(?)";
        return readFirst(select(query, List.of(name)));
    }

    /** The test takes the schema, or MySQL's database, and the table's name. */
    List<List<String>> readFirstOf(BiPredicate<String, String> isCaptured) throws SQLException {
        List<List<String>> tables = select((isMySql ? MYSQL_TABLES : POSTGRESQL_TABLES) + " ORDER BY 1, 2", List.of());
        tables.removeIf(table -> !isCaptured.test(table.get(0), table.get(1)));
        return readFirst(tables);
    }

    private List<List<String>> readFirst(List<List<String>> tables) throws SQLException {
        if (tables.isEmpty()) {
            return List.of();
        }
        List<List<String>> columns = select(isMySql ? MYSQL_COLUMNS : POSTGRESQL_COLUMNS, tables.get(0));
        columns.forEach(column -> column.add(0, String.join(".", tables.get(0))));
        return columns;
    }

    private List<List<String>> select(String query, List<String> values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(query)) {
            statement.setQueryTimeout((int) timeout.toSeconds());
            for (int i = 0; i < values.size(); i++) {
                statement.setString(i + 1, values.get(i));
            }
            List<List<String>> rows = new ArrayList<>();
            try (ResultSet found = statement.executeQuery()) {
                while (found.next()) {
                    List<String> row = new ArrayList<>();
                    for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
                        row.add(found.getString(i));
                    }
                    rows.add(row);
                }
            }
            return rows;
        }
    }
}
