package dev.waterwheel.launcher.connectors.cdc;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The read of the rows that tables have when their capture begins. It lasts until a checkpoint has a position in the log. */
public final class FirstRead {
    private final boolean readsRows;

    /** Whether no checkpoint can complete before its end. */
    private final boolean isInOnePiece;

    private volatile boolean lacksPosition;

    /** The database's estimate; negative: it has not been asked. */
    private volatile long rows = -1;

    private final AtomicInteger attempts = new AtomicInteger();

    private FirstRead(boolean readsRows, boolean isInOnePiece) {
        this.readsRows = readsRows;
        this.isInOnePiece = isInOnePiece;
    }

    /** Takes Debezium's snapshot.mode. */
    static FirstRead inOnePiece(String mode) {
        return new FirstRead(!mode.matches("(?i)never|schema_only.*"), true);
    }

    /** Takes the StartupMode of the source, if it has one. */
    static FirstRead inChunks(List<Object> modes) {
        return new FirstRead(modes.stream().anyMatch(mode -> mode.toString().matches("INITIAL|SNAPSHOT")), false);
    }

    void notePosition(boolean isSaved) {
        lacksPosition = !isSaved;
    }

    /** Notes a start of the source without a position, and returns how many have read rows under this JobManager. */
    int countAttempt() {
        return readsRows ? attempts.incrementAndGet() : 0;
    }

    boolean lacksPosition() {
        return lacksPosition;
    }

    public boolean isUnderWay() {
        return readsRows && lacksPosition;
    }

    public boolean needsEstimate() {
        return isUnderWay() && rows < 0;
    }

    public void noteEstimate(long all) {
        rows = Math.max(all, 0);
    }

    /** Returns the fact for the agent, or null if no read is under way. */
    Map<String, Object> describe() {
        return isUnderWay() ? Map.of("rows", Math.max(rows, 0), "inOnePiece", isInOnePiece) : null;
    }
}
