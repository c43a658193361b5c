package dev.waterwheel.launcher.connectors.mysql.hooks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How far a source has read MySQL's binary log: the start of a transaction, and the part of it that is done. A stream can only begin at
 * such a start, so it reads that part again after a restore or a lost connection. Meanwhile the position stands still.
 *
 * <p>It is saved under Debezium's keys, in a form that the connector also reads without this correction.
 */
public final class BinlogPosition {
    /** The table of the last TRUNCATE, and where the log has that statement. A restore takes neither over. */
    public static final String TRUNCATED = "truncated";

    public static final String TRUNCATED_AT = "truncated_at";

    /** Is 1 if the next row changes its key, and only its deletion is done. Without this correction, that deletion comes again. */
    static final String HALF_ROW = "half_row";

    private static final String FILE = "file";
    private static final String ADDRESS = "pos";
    private static final String GTIDS = "gtids";
    private static final String EVENTS = "event";
    private static final String ROWS = "row";
    private static final List<String> OF_START = List.of(FILE, ADDRESS, GTIDS);

    /** Of the transaction that has begun and not ended; null: there is none. */
    private Map<String, Object> start;

    private long doneEvents;

    /** Of the event after those. Each row has two halves. */
    private long doneHalves;

    private boolean isInTransaction;
    private long event;
    private long row;
    private long address;
    private boolean hasOwnGtid;
    private String newTruncate;
    private Map<String, Object> truncate = Map.of();

    void restore(Map<String, ?> offset) {
        if (read(offset, EVENTS) > 0) {
            start = copyStart(offset);
            doneEvents = read(offset, EVENTS);
            doneHalves = 2 * read(offset, ROWS) + read(offset, HALF_ROW);
        }
    }

    /** The server names its file first on each connection. A transaction that was open then comes again. */
    void noteFile() {
        isInTransaction = false;
    }

    /** If Debezium knows no earlier id, it counts a transaction as done from its start. */
    void noteGtid(boolean isFirst) {
        hasOwnGtid = isFirst;
    }

    void noteBegin() {
        if (isInTransaction) {
            noteCommit();
        }
        isInTransaction = true;
        event = 0;
    }

    void noteRow(int index) {
        row = index;
    }

    void noteEventEnd() {
        event++;
    }

    void noteCommit() {
        isInTransaction = false;
        hasOwnGtid = false;
        start = null;
        doneEvents = 0;
        doneHalves = 0;
    }

    boolean isInTransaction() {
        return isInTransaction;
    }

    /** Counts a record of the last row, and returns whether the job is to get it. */
    boolean admitRecord(boolean endsRow) {
        if (!isInTransaction) {
            return true;
        }
        long halves = 2 * row + (endsRow ? 2 : 1);
        if (event < doneEvents || event == doneEvents && halves <= doneHalves) {
            return false;
        }
        doneEvents = event;
        doneHalves = halves;
        return true;
    }

    void noteTruncate(String table) {
        newTruncate = table.replaceAll("[^\\w.$-]", "?"); // the launcher reads the offset without a parser for JSON
    }

    /** Corrects the offset that Debezium gives a record or a heartbeat. */
    void describe(Map<String, Object> offset) {
        if (read(offset, ADDRESS) > 0) { // one of the first events of a connection has no address
            address = read(offset, ADDRESS);
        }
        offset.put(ADDRESS, address);
        if (hasOwnGtid) {
            offset.remove(GTIDS);
        }
        if (isInTransaction && start == null) {
            start = copyStart(offset);
        }
        if (start != null) {
            OF_START.forEach(offset::remove);
            offset.putAll(start);
        }
        write(offset, EVENTS, doneEvents);
        write(offset, ROWS, doneHalves / 2);
        write(offset, HALF_ROW, doneHalves % 2);
        if (newTruncate != null) {
            truncate = Map.of(TRUNCATED, newTruncate, TRUNCATED_AT, offset.get(FILE) + ":" + address);
            newTruncate = null;
        }
        offset.putAll(truncate);
    }

    private static Map<String, Object> copyStart(Map<String, ?> offset) {
        Map<String, Object> copy = new HashMap<>(offset);
        copy.keySet().retainAll(OF_START);
        copy.put(ADDRESS, read(offset, ADDRESS));
        return copy;
    }

    private static long read(Map<String, ?> offset, String key) {
        Object value = offset.get(key);
        if (value instanceof Number) {
            return ((Number) value).longValue();
        }
        return value == null ? 0 : Long.parseLong(value.toString());
    }

    private static void write(Map<String, Object> offset, String key, long count) {
        if (count == 0) {
            offset.remove(key);
        } else {
            offset.put(key, count);
        }
    }
}
