package dev.waterwheel.launcher.connectors.mysql.hooks;

import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.function.Consumer;

/**
 * Keeps the {@link BinlogPosition} of each source. One thread receives and dispatches the events of a connection, so the hooks find the
 * position by that thread. On other threads they change nothing.
 */
public final class Streaming {
    /** The source with chunks has this default. */
    private static final String HEARTBEAT_MILLIS = "30000";

    /** By Debezium's offset contexts, which outlive a connection. */
    private static final Map<Object, Streaming> ALL = Collections.synchronizedMap(new WeakHashMap<>());

    private static final ThreadLocal<Streaming> CURRENT = new ThreadLocal<>();

    private final BinlogPosition position = new BinlogPosition();

    /** The table that this event empties; null: it is no TRUNCATE. */
    private String emptied;

    private boolean isHeartbeatDue;

    private Streaming() {}

    private static Streaming find(Object context) {
        return ALL.computeIfAbsent(context, absent -> new Streaming());
    }

    private static void tellPosition(Consumer<BinlogPosition> news) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            news.accept(stream.position);
        }
    }

    public static void restore(Object context, Map<String, ?> offset) {
        find(context).position.restore(offset);
    }

    public static void beginEvent(Object context) {
        Streaming stream = find(context);
        stream.emptied = null;
        CURRENT.set(stream);
    }

    /** Debezium knows only BEGIN and COMMIT. Amid another transaction, its position is past rows that it has not given yet. */
    public static String nameBoundary(String statement) {
        if (statement.startsWith("XA START ")) {
            return "BEGIN";
        }
        return statement.startsWith("XA END ") || statement.equals("ROLLBACK") ? "COMMIT" : statement;
    }

    public static void noteFile() {
        tellPosition(BinlogPosition::noteFile);
    }

    public static void noteGtid(String earlier) {
        tellPosition(position -> position.noteGtid(earlier == null));
    }

    public static void noteBegin() {
        tellPosition(BinlogPosition::noteBegin);
    }

    public static void noteRow(int index) {
        tellPosition(position -> position.noteRow(index));
    }

    public static void noteEventEnd() {
        tellPosition(BinlogPosition::noteEventEnd);
    }

    public static void noteCommit() {
        tellPosition(BinlogPosition::noteCommit);
    }

    public static void describe(Map<String, Object> offset) {
        tellPosition(position -> position.describe(offset));
    }

    /** The change of a key is a deletion and an insertion. Only these two have headers. */
    public static boolean dropsRecord(Enum<?> operation, Object headers) {
        Streaming stream = CURRENT.get();
        boolean endsRow = headers == null || !operation.name().equals("DELETE");
        return stream != null && !stream.position.admitRecord(endsRow);
    }

    /**
     * The client connects again by itself, also when the job has taken no row for a minute. Amid a transaction it must go back to the
     * start, since only that names the table. Debezium would drop the remaining rows.
     */
    public static boolean keepsAddress() {
        Streaming stream = CURRENT.get();
        return stream != null && stream.position.isInTransaction();
    }

    /**
     * A source that has read no chunks compares each change with its own start. With ids of transactions, release 3.5 then drops the
     * remaining rows of the event in which it was restored. Only a start at a time needs the comparison.
     */
    public static boolean followsStart(boolean isAfter, Map<?, ?> chunks, Map<String, String> start) {
        return isAfter || chunks.isEmpty() && !"TIMESTAMP".equals(start.get("kind"));
    }

    public static void noteTruncate(Object table) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            stream.emptied = table.toString();
        }
    }

    /** Takes whether the job reads the table of this statement. */
    public static void noteTable(boolean isRead) {
        Streaming stream = CURRENT.get();
        if (stream != null && stream.emptied != null && isRead) {
            stream.position.noteTruncate(stream.emptied);
            stream.isHeartbeatDue = true;
        }
    }

    /** A heartbeat takes the news of a TRUNCATE into the next checkpoint. */
    public static boolean sendsHeartbeat(boolean isTime) {
        Streaming stream = CURRENT.get();
        if (stream == null || !stream.isHeartbeatDue) {
            return isTime;
        }
        stream.isHeartbeatDue = false;
        return true;
    }

    /** The source without chunks has no heartbeat by default. */
    public static void askForHeartbeats(Properties settings) {
        if (settings.getProperty("connector.class", "").contains("MySql")) {
            settings.putIfAbsent("heartbeat.interval.ms", HEARTBEAT_MILLIS);
        }
    }
}
