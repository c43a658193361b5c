package dev.waterwheel.launcher.connectors.postgres.hooks;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Keeps the {@link LogPosition} of each source. One thread receives, decodes and dispatches the messages of a stream, so the hooks find
 * the position by that thread. On other threads they change nothing.
 */
public final class Streaming {
    /** By Debezium's offset contexts, which are loaded on another thread. */
    private static final Map<Object, LogPosition> POSITIONS = Collections.synchronizedMap(new WeakHashMap<>());

    private static final ThreadLocal<Streaming> CURRENT = new ThreadLocal<>();

    private final LogPosition position;
    private boolean jobWantsTruncates;
    private boolean isHeartbeatDue;

    private Streaming(LogPosition position) {
        this.position = position;
    }

    private static LogPosition findPosition(Object context) {
        return POSITIONS.computeIfAbsent(context, absent -> new LogPosition());
    }

    public static void restore(Object context, Map<String, ?> offset) {
        findPosition(context).restore(offset);
    }

    public static void endAt(Object context, Map<String, ?> offset) {
        findPosition(context).endAt(offset);
    }

    /** Returns the later address, so that the first transaction of the stream is the one that the position is in. */
    public static Object chooseStart(Comparable<Object> processed, Object committed) {
        return processed == null || committed == null || processed.compareTo(committed) >= 0 ? processed : committed;
    }

    public static void open(Object context, long start) {
        CURRENT.set(new Streaming(findPosition(context)));
        CURRENT.get().position.noteSent(start);
    }

    public static void close() {
        CURRENT.remove();
    }

    /** Takes the driver's message, which begins with the address up to which the server has decoded its log. */
    public static void noteKeepAlive(ByteBuffer message) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            stream.position.noteSent(message.getLong(message.position()));
        }
    }

    /** Takes the message of pgoutput, which begins with the address of the commit. */
    public static void noteBegin(ByteBuffer message) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            stream.position.noteOwnCommit(message.getLong(message.position()));
        }
    }

    public static void noteChange(long address, Long transaction) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            stream.position.noteChange(address, transaction);
        }
    }

    public static void noteCommit(long end) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            stream.position.noteCommit(end);
        }
    }

    static boolean hasReached(long address) {
        return CURRENT.get().position.hasReached(address);
    }

    public static boolean dropsRecord() {
        Streaming stream = CURRENT.get();
        return stream != null && !stream.position.admitRecord();
    }

    public static void describe(Map<String, Object> offset) {
        Streaming stream = CURRENT.get();
        if (stream != null) {
            stream.position.describe(offset);
        } else if (!offset.containsKey(LogPosition.PROCESSED)) { // the first read
            offset.put(LogPosition.RECORDS, 0L);
        }
    }

    /** Each TRUNCATE is decoded, so that Debezium finds out whether it is of a table that the job reads. */
    public static boolean decodesTruncate(boolean jobWantsIt) {
        Streaming stream = CURRENT.get();
        if (stream == null) {
            return jobWantsIt;
        }
        stream.jobWantsTruncates = jobWantsIt;
        return true;
    }

    public static boolean dropsTruncate() {
        Streaming stream = CURRENT.get();
        if (stream == null || stream.jobWantsTruncates) {
            return false;
        }
        if (stream.position.admitRecord()) {
            stream.position.noteTruncate();
            stream.isHeartbeatDue = true;
        }
        return true;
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
}
