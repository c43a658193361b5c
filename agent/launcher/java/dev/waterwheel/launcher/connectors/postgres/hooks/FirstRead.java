package dev.waterwheel.launcher.connectors.postgres.hooks;

import dev.waterwheel.launcher.connectors.cdc.hooks.Connections;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.WeakHashMap;
import org.slf4j.LoggerFactory;

/**
 * Makes the first read of the default source exact if its slot exists already, as after a failure during that read. Only a new slot
 * gives a view of the tables that matches an address in the log. So a temporary slot gives both, and the job's own is read from there.
 */
public final class FirstRead {
    private static final String HAS_FREE_SLOT =
            "SELECT count(*) < current_setting('max_replication_slots')::int FROM pg_replication_slots";

    /** These two hold from the start of Debezium's task until it has created a slot, on the thread that does both. */
    private static final ThreadLocal<Boolean> HAS_OFFSET = new ThreadLocal<>();

    private static final ThreadLocal<String> TO_CREATE = new ThreadLocal<>();
    private static final Map<Connection, String> TO_DROP = Collections.synchronizedMap(new WeakHashMap<>());

    private FirstRead() {}

    public static void noteOffset(Object offset) {
        HAS_OFFSET.set(offset != null);
    }

    static boolean readsTables(Properties settings) {
        return settings.getProperty("snapshot.mode", "initial").matches("(?i)initial|exported");
    }

    static boolean findsOldSlot(Object slot, Properties settings) {
        return slot != null && !HAS_OFFSET.get() && readsTables(settings);
    }

    /** Returns null in the place of a slot that exists, if Debezium is to create the temporary one. */
    public static Object hideSlot(Object slot, Properties settings, Connection database) throws SQLException {
        TO_CREATE.remove();
        if (!findsOldSlot(slot, settings)) {
            return slot;
        }
        try (Statement statement = database.createStatement();
                ResultSet free = statement.executeQuery(HAS_FREE_SLOT)) {
            if (!free.next() || !free.getBoolean(1)) {
                LoggerFactory.getLogger(FirstRead.class)
                        .warn("No replication slot is free, so a change at the start of the first read can come twice");
                return slot;
            }
        }
        TO_CREATE.set("waterwheel_" + UUID.randomUUID().toString().replace("-", ""));
        return null;
    }

    public static boolean createSlot(Statement statement, String command) throws SQLException {
        Connections.noteOpened(statement); // it waits for each open transaction of the server
        String temporary = TO_CREATE.get();
        if (temporary == null) {
            return statement.execute(command);
        }
        TO_CREATE.remove();
        TO_DROP.put(statement.getConnection(), temporary);
        String decoder = command.substring(command.lastIndexOf(' ') + 1);
        return statement.execute("CREATE_REPLICATION_SLOT " + temporary + " TEMPORARY LOGICAL " + decoder);
    }

    /** The stream uses the same connection, and the temporary slot would hold the log for as long. */
    public static void dropSlot(Connection replication) throws SQLException {
        String temporary = TO_DROP.remove(replication);
        if (temporary != null) {
            try (Statement statement = replication.createStatement()) {
                statement.execute("DROP_REPLICATION_SLOT " + temporary);
            }
        }
    }
}
