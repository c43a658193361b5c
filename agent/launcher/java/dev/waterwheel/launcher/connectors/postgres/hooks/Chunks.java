package dev.waterwheel.launcher.connectors.postgres.hooks;

import java.util.HashMap;
import java.util.Map;

/**
 * Lets the stream of the incremental source leave out exactly what the chunks of its first read have. That needs the address of each
 * change's commit, which only pgoutput tells. With another decoder, the first transaction after a chunk can lose changes.
 */
public final class Chunks {
    private static final ThreadLocal<Chunks> CURRENT = new ThreadLocal<>();

    private final Map<?, ?> tablesWithChunks;
    private final Map<Object, Object> names = new HashMap<>();

    private Chunks(Map<?, ?> tablesWithChunks) {
        this.tablesWithChunks = tablesWithChunks;
    }

    /**
     * Changes the copy of a record's offset that is compared with the end of its chunk. A chunk has the transactions that committed
     * before its end, however old the changes of a later one are.
     */
    public static void orderByCommit(Map<String, String> offset) {
        String commit = offset.getOrDefault(LogPosition.OWN_COMMIT, offset.get(LogPosition.COMMITTED));
        if (commit != null) {
            long change = Long.parseLong(offset.get(LogPosition.CHANGE));
            offset.put(LogPosition.CHANGE, Long.toString(Math.max(change, Long.parseLong(commit) + 1)));
        }
    }

    /**
     * Returns the name that the chunks have for the table of a record. With a newer driver than the connector's own, that name begins
     * with the database. The connector then finds no chunk, and repeats each change.
     */
    public static Object findTable(Object table, Map<String, ?> offset, Map<?, ?> tablesWithChunks) {
        if (!offset.containsKey(LogPosition.OWN_COMMIT) || tablesWithChunks.containsKey(table)) {
            return table;
        }
        if (CURRENT.get() == null || CURRENT.get().tablesWithChunks != tablesWithChunks) {
            CURRENT.set(new Chunks(tablesWithChunks));
        }
        return CURRENT.get().names.computeIfAbsent(table, CURRENT.get()::search);
    }

    /** A checkpoint of the first read has no offset. The connector would confirm all that its stream has received since. */
    public static boolean precedesStream(Object offsetOfCheckpoint) {
        return offsetOfCheckpoint == null;
    }

    private Object search(Object table) {
        for (Object name : tablesWithChunks.keySet()) {
            if (name.toString().endsWith("." + table)) {
                return name;
            }
        }
        return table;
    }
}
