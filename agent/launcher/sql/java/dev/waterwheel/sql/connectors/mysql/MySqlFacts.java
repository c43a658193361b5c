package dev.waterwheel.sql.connectors.mysql;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** What a server says about change capture. A right is tried, since roles and patterns hide it in the list of grants. */
final class MySqlFacts {
    private static final int MOST_TABLES_TRIED = 200;

    /** The errors for a missing right to the server, to a table and to a column. */
    private static final Set<Integer> DENIED = Set.of(1227, 1142, 1143);

    private static final Set<Integer> NO_LOG = Set.of(1220, 1381);

    /** The server's global variables of the log. */
    final Map<String, String> variables = new HashMap<>();

    /** As user@host. */
    String account = "";

    /** It has SET PERSIST. */
    boolean persists;

    boolean mayListLogs;
    boolean mayReadLog;

    /** The captured tables that the login sees. */
    final List<Table> tables = new ArrayList<>();

    static final class Table {
        String database;
        String name;

        /** Null: it was not tried. */
        Boolean maySelect;
    }

    static MySqlFacts ask(Connection connection, Predicate<Table> isCaptured) throws SQLException {
        MySqlFacts facts = new MySqlFacts();
        try (Statement query = connection.createStatement()) {
            ResultSet rows = query.executeQuery(
                    "SHOW GLOBAL VARIABLES WHERE Variable_name IN"
                            + " ('log_bin', 'binlog_format', 'binlog_row_image', 'binlog_row_value_options', 'persisted_globals_load')");
            while (rows.next()) {
                facts.variables.put(rows.getString(1), rows.getString(2));
            }
            facts.persists = "ON".equals(facts.variables.get("persisted_globals_load"));
            rows = query.executeQuery("SELECT CURRENT_USER()");
            rows.next();
            facts.account = rows.getString(1);
            facts.mayListLogs = isAllowed(query, "SHOW BINARY LOGS");
            facts.mayReadLog = isAllowed(query, "SHOW BINLOG EVENTS LIMIT 1");
            facts.askTables(query, isCaptured);
        }
        return facts;
    }

    private void askTables(Statement query, Predicate<Table> isCaptured) throws SQLException {
        ResultSet rows = query.executeQuery("SELECT table_schema, table_name FROM information_schema.tables"
                + " WHERE table_type = 'BASE TABLE' ORDER BY 1, 2");
        while (rows.next()) {
            Table table = new Table();
            table.database = rows.getString(1);
            table.name = rows.getString(2);
            if (isCaptured.test(table)) {
                tables.add(table);
            }
        }
        for (Table table : tables.subList(0, Math.min(tables.size(), MOST_TABLES_TRIED))) {
            table.maySelect =
                    isAllowed(query, "SELECT 1 FROM " + quote(table.database) + "." + quote(table.name) + " LIMIT 0");
        }
    }

    private static boolean isAllowed(Statement query, String sql) throws SQLException {
        try {
            query.execute(sql);
            return true;
        } catch (SQLException e) {
            if (!DENIED.contains(e.getErrorCode()) && !NO_LOG.contains(e.getErrorCode())) {
                throw e;
            }
            return !DENIED.contains(e.getErrorCode());
        }
    }

    static String quote(String name) {
        return "`" + name.replace("`", "``") + "`";
    }
}
