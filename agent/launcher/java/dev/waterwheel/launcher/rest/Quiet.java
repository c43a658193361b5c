package dev.waterwheel.launcher.rest;

import java.time.Duration;

/** Decides whether the next checkpoint of one attempt of a job can wait. All times are milliseconds of one clock. */
final class Quiet {
    /** As speed.LongestRest. */
    static final long LONGEST_REST = Duration.ofMinutes(5).toMillis();

    /** The agent takes checkpoints some seconds after a start as the proof that a job has recovered. */
    static final long AFTER_START = Duration.ofSeconds(15).toMillis();

    /** The first one commits the last row. The second repeats a commit that failed, and shows what is still open. */
    private static final int CHECKPOINTS_BEFORE_REST = 2;

    private static final long NOT_KNOWN = -1;

    private final long interval;
    private long rows = NOT_KNOWN;
    private long quietSince;
    private int checkpointsSince;
    private long lastCheckpointBegan;

    Quiet(long interval, long now) {
        this.interval = interval;
        quietSince = now + AFTER_START;
    }

    /** Takes the rows that the job's operators have got so far. */
    synchronized void sawRows(long count, long now) {
        if (count != rows) {
            sawActivity(now);
        }
        rows = count;
    }

    /** Anything can have happened until now. */
    synchronized void sawActivity(long now) {
        quietSince = Math.max(quietSince, now);
        checkpointsSince = 0;
    }

    /** A checkpoint with open work counts only as the first one: the work can end by time, and then needs another. */
    synchronized void sawCheckpoint(long began, boolean hasOpenWork) {
        lastCheckpointBegan = began;
        if (began >= quietSince) {
            checkpointsSince = hasOpenWork ? 1 : checkpointsSince + 1;
        }
    }

    /** Takes when the last count of rows began. Returns when the next checkpoint has to begin; 0: when Flink has planned it. */
    synchronized long findNextCheckpoint(long countBegan) {
        if (checkpointsSince < CHECKPOINTS_BEFORE_REST) {
            return 0;
        }
        return Math.min(countBegan + interval, lastCheckpointBegan + LONGEST_REST);
    }
}
