package dev.waterwheel.launcher.connectors.postgres;

import static dev.waterwheel.launcher.connectors.cdc.LogSource.query;

import dev.waterwheel.launcher.connectors.cdc.FirstRead;
import dev.waterwheel.launcher.connectors.cdc.TableFilter;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiConsumer;

/** Finds what keeps a source from its changes while the job runs. It reads only catalogs, with a login that has no further right. */
final class DatabaseWatch {
    private static final String LIMIT = "SET statement_timeout = 5000";

    /** A shorter wait is usual. */
    private static final String LONG_AGO = "now() - interval '10 seconds'";

    private static final String SLOTS = "SELECT slot_name, confirmed_flush_lsn IS NOT NULL, backend_start < " + LONG_AGO
            + ", CASE WHEN confirmed_flush_lsn IS NULL THEN (pg_blocking_pids(active_pid))[1] END"
            + " FROM pg_replication_slots LEFT JOIN pg_stat_activity ON pid = active_pid WHERE database = current_database()";

    private static final String ALL_TABLES = "SELECT nspname, relname, format('%I.%I', nspname, relname)"
            + " FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') AND relpersistence = 'p'"
            + " AND nspname NOT IN ('pg_catalog', 'information_schema') AND has_schema_privilege(n.oid, 'USAGE') ORDER BY 3";

    /** By their names, since a table that is created again has left its publication. */
    private static final String OF_CAPTURED = " FROM unnest(string_to_array(?, chr(10))) AS captured(name)"
            + " JOIN pg_class c ON c.oid = to_regclass(captured.name)";

    private static final String ROWS = "SELECT sum(greatest(reltuples::bigint, pg_stat_get_live_tuples(c.oid)))"
            + OF_CAPTURED + " WHERE relkind = 'r'";

    private static final String LOCKED = "SELECT captured.name, (pg_blocking_pids(a.pid))[1]" + OF_CAPTURED
            + " JOIN pg_locks l ON l.relation = c.oid JOIN pg_stat_activity a ON a.pid = l.pid"
            + " WHERE NOT granted AND mode = 'AccessShareLock' AND datname = current_database() AND usename = current_user"
            + " AND query_start < " + LONG_AGO + " LIMIT 1";

    private static final String PUBLISHED =
            "SELECT captured.name, relkind = 'r' AND NOT relispartition, captured.name IN"
                    + " (SELECT format('%I.%I', schemaname, tablename) FROM pg_publication_tables WHERE pubname = lower(?))"
                    + OF_CAPTURED + " ORDER BY 1";

    private final String slot;
    private final Properties settings;
    private final BiConsumer<String, Object> facts;

    /** A publication lists either partitions or their root, so these count only if it has listed them before. */
    private final Set<String> oncePublished = new HashSet<>();

    /** The quoted names of the captured tables, one in each line; null: they have not been listed. */
    private String tables;

    DatabaseWatch(String slot, Properties settings, BiConsumer<String, Object> facts) {
        this.slot = slot;
        this.settings = settings;
        this.facts = facts;
    }

    void look(Connection database, FirstRead read) throws SQLException {
        try (Statement limit = database.createStatement()) {
            limit.execute(LIMIT);
        }
        if (tables == null) {
            tables = listTables(database);
        }
        if (read.needsEstimate()) {
            read.noteEstimate(estimateRows(database));
        }
        if (!lookAtSlots(database)) { // the connector creates its publication first, and then the slot
            return;
        }
        Map<String, Object> lock = read.isUnderWay() ? findLock(database) : null;
        facts.accept("waits", lock);
        if (lock == null && settings.getProperty("plugin.name", "").equalsIgnoreCase("pgoutput")) {
            lookAtPublication(database);
        }
    }

    private String listTables(Connection database) throws SQLException {
        TableFilter filter = new TableFilter(settings);
        List<String> names = new ArrayList<>();
        try (ResultSet table = query(database, ALL_TABLES)) {
            while (table.next()) {
                if (filter.includes(table.getString(1), table.getString(2))) {
                    names.add(table.getString(3));
                }
            }
        }
        return String.join("\n", names);
    }

    private long estimateRows(Connection database) throws SQLException {
        try (ResultSet sum = query(database, ROWS, tables)) {
            sum.next();
            return sum.getLong(1);
        }
    }

    /** Tells the database's slots, and a long wait for the source's own. Returns whether that one is ready. */
    private boolean lookAtSlots(Connection database) throws SQLException {
        List<String> names = new ArrayList<>();
        boolean isReady = false;
        Map<String, Object> wait = null;
        try (ResultSet one = query(database, SLOTS)) {
            while (one.next()) {
                names.add(one.getString(1));
                if (one.getString(1).equals(slot)) {
                    isReady = one.getBoolean(2);
                    wait = one.getBoolean(3) ? describeWait("SlotCreation", slot, one.getLong(4)) : null;
                }
            }
        }
        facts.accept("slots", names);
        if (!isReady) {
            facts.accept("waits", wait);
        }
        return isReady;
    }

    /** Returns null if the source's login waits for no captured table. */
    private Map<String, Object> findLock(Connection database) throws SQLException {
        try (ResultSet lock = query(database, LOCKED, tables)) {
            return lock.next() ? describeWait("TableLock", lock.getString(1), lock.getLong(2)) : null;
        }
    }

    private static Map<String, Object> describeWait(String cause, String origin, long session) {
        return Map.of("cause", cause, "origin", origin, "session", session);
    }

    private void lookAtPublication(Connection database) throws SQLException {
        String publication = settings.getProperty("publication.name", "dbz_publication");
        List<String> lacking = new ArrayList<>();
        try (ResultSet table = query(database, PUBLISHED, publication, tables)) {
            while (table.next()) {
                String name = table.getString(1);
                if (table.getBoolean(3)) {
                    oncePublished.add(name);
                } else if (table.getBoolean(2) || oncePublished.contains(name)) {
                    lacking.add(name);
                }
            }
        }
        String example = lacking.isEmpty() ? "" : lacking.get(0);
        facts.accept("publication", Map.of("name", publication, "lacks", lacking.size(), "example", example));
    }
}
