package dev.waterwheel.launcher.connectors.postgres.hooks;

import java.util.Map;

/**
 * How far a source has read PostgreSQL's log. The server sends whole transactions in the order of their commits. So the address of a
 * change is no position: it can be older than those before it, equal the end of the last commit, or be shared by many rows.
 *
 * <p>A position is an address before which each commit is done, and the part of the next transaction that is done too. It is saved
 * under Debezium's keys, in a form that the connector also reads without this correction.
 */
public final class LogPosition {
    /** How many records of the last change are done. Only a source whose slot never passes its checkpoints saves this key. */
    public static final String RECORDS = "lsn_records";

    /** The address of the last TRUNCATE that the job was not given. A restore does not take it over. */
    public static final String TRUNCATE = "lsn_truncate";

    /** The address at which the commit of the last change begins. */
    static final String OWN_COMMIT = "lsn_final";

    static final String CHANGE = "lsn";
    static final String PROCESSED = "lsn_proc";
    static final String COMMITTED = "lsn_commit";
    private static final String TRANSACTION = "txId";
    private static final long NONE = -1;

    /** Each transaction whose commit begins before this address is done. */
    private long floor;

    /** A commit that begins here or later is not wanted. */
    private long end = Long.MAX_VALUE;

    private boolean isInTransaction;
    private long transaction = NONE;
    private long change;
    private long records;
    private long ownCommit = NONE;
    private long truncate = NONE;

    private long savedTransaction = NONE;
    private long savedChange;
    private long savedRecords;

    /** Takes an offset that was saved with or without this correction. One without it has all records of its change. */
    void restore(Map<String, ?> offset) {
        long processed = read(offset, PROCESSED, NONE);
        long last = read(offset, CHANGE, NONE);
        boolean endsInChange = offset.containsKey(RECORDS) ? processed != NONE : processed == last;
        if (endsInChange && offset.get(TRANSACTION) != null) {
            savedTransaction = read(offset, TRANSACTION, NONE);
            savedChange = last;
            savedRecords = read(offset, RECORDS, Integer.MAX_VALUE);
            noteChange(savedChange, savedTransaction);
        }
    }

    /** Takes the ending offset of a split. The one that stands for "never" is negative. */
    void endAt(Map<String, ?> offset) {
        long address = read(offset, CHANGE, NONE);
        end = address < 0 ? Long.MAX_VALUE : address;
    }

    /** The server has sent each commit that begins before this address. */
    void noteSent(long address) {
        floor = Math.max(floor, address);
    }

    boolean hasReached(long address) {
        return floor >= address;
    }

    /** Only pgoutput tells this at the start of a transaction. */
    void noteOwnCommit(long address) {
        ownCommit = address;
    }

    void noteChange(long address, Long id) {
        long next = id == null ? NONE : id;
        if (next != transaction || address != change) {
            records = 0;
        }
        transaction = next;
        change = address;
        isInTransaction = true;
    }

    void noteCommit(long commitEnd) {
        noteSent(commitEnd);
        isInTransaction = false;
    }

    /** Counts a record of the last change, and returns whether the job is to get it. */
    boolean admitRecord() {
        records++;
        return !isInTransaction || !isSaved() && ownCommit < end;
    }

    void noteTruncate() {
        truncate = change;
    }

    private boolean isSaved() {
        return savedTransaction != NONE
                && transaction == savedTransaction
                && (change < savedChange || change == savedChange && records <= savedRecords);
    }

    /** Corrects the offset that Debezium gives a record or a heartbeat. */
    void describe(Map<String, Object> offset) {
        offset.put(COMMITTED, floor);
        if (truncate != NONE) {
            offset.put(TRUNCATE, truncate);
        }
        if (!isInTransaction) {
            offset.remove(TRANSACTION);
            offset.put(CHANGE, floor);
            // Without the correction, Debezium skips a change at this address. No change begins just before another.
            offset.put(PROCESSED, floor - 1);
            offset.put(RECORDS, 0L);
        } else if (isSaved()) {
            offset.put(CHANGE, savedChange);
            offset.put(PROCESSED, savedChange);
            offset.put(RECORDS, savedRecords);
        } else {
            offset.put(RECORDS, records);
            if (ownCommit != NONE) {
                offset.put(OWN_COMMIT, ownCommit);
            }
        }
    }

    private static long read(Map<String, ?> offset, String key, long otherwise) {
        Object value = offset.get(key);
        return value == null ? otherwise : Long.parseLong(value.toString());
    }
}
