package dev.waterwheel.sql.connectors.cdc;

import dev.waterwheel.sql.connectors.UsedTable;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the options of a captured table as Flink CDC and Debezium do. */
public final class CaptureOptions {
    public static final String INCREMENTAL = "scan.incremental.snapshot.enabled";
    public static final String STARTUP = "scan.startup.mode";
    public static final String SNAPSHOT_MODE = "debezium.snapshot.mode";
    public static final String SKIPS_BACKFILL = "scan.incremental.snapshot.backfill.skip";
    private static final Pattern OWN_FILTER =
            Pattern.compile("debezium\\.(database|schema|table)\\.((in|ex)clude\\.list|whitelist|blacklist)");

    /** These run statements, or say how the log is read. */
    private static final Pattern NOT_FOR_A_TRY =
            Pattern.compile("server-id|debezium\\.(heartbeat|signal|slot|publication"
                    + "|plugin|database\\.server|database\\.initial|snapshot\\.(custom|locking))\\..*");

    private CaptureOptions() {}

    /** Returns the value of an option in lower case. */
    public static String readMode(Map<String, String> options, String key, String unset) {
        return options.getOrDefault(key, unset).trim().toLowerCase(Locale.ROOT);
    }

    /** Whether a name fits a list of patterns. Debezium splits the list at commas, and ignores case. */
    public static boolean matches(String patterns, String name) {
        return Stream.of(patterns.split("(?<!\\\\),"))
                .anyMatch(pattern -> Pattern.compile(pattern.trim(), Pattern.CASE_INSENSITIVE)
                        .matcher(name)
                        .matches());
    }

    /** Whether options of Debezium choose the tables, in place of those of the connector. */
    public static boolean hasOwnFilter(Map<String, String> options) {
        return options.keySet().stream().anyMatch(OWN_FILTER.asMatchPredicate());
    }

    /** Whether the source begins with the rows that its tables have. */
    public static boolean readsRows(Map<String, String> options, boolean isIncremental) {
        return readMode(options, STARTUP, "initial").matches("initial|snapshot")
                && (isIncremental || !readMode(options, SNAPSHOT_MODE, "").matches("never|schema_only.*"));
    }

    public static boolean readsLog(Map<String, String> options, boolean isIncremental) {
        return isIncremental || !readMode(options, SNAPSHOT_MODE, "").equals("initial_only");
    }

    /** Returns a name that follows from an option, or the option's key in its place: a variable may hold a secret. */
    public static String show(UsedTable table, String key, String name) {
        return !table.options.containsKey(key) || table.isSpelled(table.options.get(key)) ? name : "<" + key + ">";
    }

    /** Returns the options with which Debezium's own source reads the present rows, and no log. */
    public static Map<String, String> readOnlyRows(Map<String, String> options) {
        Map<String, String> harmless = new TreeMap<>(options);
        harmless.keySet().removeIf(NOT_FOR_A_TRY.asMatchPredicate());
        harmless.put(INCREMENTAL, "false");
        harmless.put(STARTUP, "initial");
        harmless.put(SNAPSHOT_MODE, "initial_only");
        // A second source of one name would wait minutes for the name of its metrics.
        harmless.put(
                "debezium.database.server.name",
                "try_" + UUID.randomUUID().toString().replace('-', '_'));
        return harmless;
    }
}
