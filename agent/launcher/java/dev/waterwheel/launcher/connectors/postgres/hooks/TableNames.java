package dev.waterwheel.launcher.connectors.postgres.hooks;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Properties;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Hides that a newer driver than Debezium's own names the database of each table. Debezium then finds no table for a change, and drops
 * it. Only pgoutput describes its tables itself. Its sources keep the longer names, since their saved chunks have them.
 */
public final class TableNames {
    private static final int DATABASE_COLUMN = 1;

    /** The settings and the connections of the sources with another decoder. */
    private static final Set<Object> SHORT =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private TableNames() {}

    public static void noteSettings(Object ofSource, Object ofConnections, Properties settings) {
        if (!settings.getProperty("plugin.name", "").trim().equalsIgnoreCase("pgoutput")) {
            SHORT.add(ofSource);
            SHORT.add(ofConnections);
        }
    }

    public static void noteConnection(Object connection, Object settings) {
        if (SHORT.contains(settings)) {
            SHORT.add(connection);
        }
    }

    /** Takes a row of the driver's list of tables or columns. */
    public static String readPart(ResultSet row, int column, Object connection) throws SQLException {
        return column == DATABASE_COLUMN && SHORT.contains(connection) ? null : row.getString(column);
    }
}
