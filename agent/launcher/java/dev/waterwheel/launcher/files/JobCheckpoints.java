package dev.waterwheel.launcher.files;

import dev.waterwheel.launcher.cluster.Proxies;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CheckpointProperties;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.util.ExceptionUtils;

/** The checkpoints of a job with the {@link Backend}: it borrows at its start, and takes a last checkpoint before its cancel. */
public final class JobCheckpoints {
    private static final Map<JobID, JobCheckpoints> ALL = new ConcurrentHashMap<>();

    /** The cancel follows within this time, or the job takes checkpoints again. The planner's heldFor is shorter. */
    private static final Duration HELD_FOR = Duration.ofSeconds(5);

    /**
     * The first checkpoint after a snapshot that the job does not own is a full one. A task that gets the next barrier before the news
     * of its end builds on the snapshot's files again, and Flink leaves that checkpoint open until its timeout.
     */
    static final Duration AFTER_FULL_CHECKPOINT = Duration.ofSeconds(1);

    private static final long NONE = Long.MAX_VALUE;

    private final OwnFiles files;
    private final boolean borrows;
    private volatile CheckpointIDCounter counter;

    private String newest = "";

    /** The first checkpoint from this number on is the one that was asked for. */
    private long askedFrom = NONE;

    private boolean holds;
    private boolean isTaken;
    private boolean hasFailed;
    private long heldUntil = System.nanoTime();
    private volatile long pausedUntil = System.nanoTime();
    private boolean nextIsFull;

    JobCheckpoints(OwnFiles files, boolean borrows) {
        this.files = files;
        this.borrows = borrows;
    }

    /** Takes the configuration of a job that starts or comes back. */
    public static void register(JobID job, Configuration config) {
        OwnFiles files = Backend.filesOf(config);
        if (files != null) {
            ALL.putIfAbsent(
                    job,
                    new JobCheckpoints(
                            files, config.getString(Backend.OPTION, "").equals("borrow")));
        }
    }

    /** Null: the job has another backend. */
    public static JobCheckpoints of(JobID job) {
        return ALL.get(job);
    }

    static boolean anyJob() {
        return !ALL.isEmpty();
    }

    public CompletedCheckpointStore around(CompletedCheckpointStore store) {
        return Proxies.wrap(CompletedCheckpointStore.class, store, (method, args, flink) -> {
            if (!method.getName().equals("addCheckpointAndSubsumeOldestOne")) {
                return flink.call();
            }
            CompletedCheckpoint checkpoint = (CompletedCheckpoint) args[0];
            if (borrows) {
                Borrowing.borrow(checkpoint, store.getSharedStateRegistry(), files);
            }
            Object subsumed = flink.call();
            pauseIfFull(checkpoint.getProperties());
            if (!checkpoint.getProperties().isSavepoint()) {
                completed(checkpoint.getCheckpointID(), checkpoint.getExternalPointer());
            }
            return subsumed;
        });
    }

    public CheckpointIDCounter around(CheckpointIDCounter numbers) {
        counter = numbers;
        return Proxies.wrap(CheckpointIDCounter.class, numbers, (method, args, flink) -> {
            if (method.getName().equals("getAndIncrement")) {
                TimeUnit.NANOSECONDS.sleep(pausedUntil - System.nanoTime());
                awaitRelease();
            } else if (method.getName().equals("shutdown")) {
                release();
            }
            return flink.call();
        });
    }

    /** Takes each snapshot that Flink adds to its store, also the one that the job starts from. */
    synchronized void pauseIfFull(CheckpointProperties added) {
        if (nextIsFull && !added.isUnclaimed()) {
            pausedUntil = System.nanoTime() + AFTER_FULL_CHECKPOINT.toNanos();
        }
        nextIsFull = added.isUnclaimed();
    }

    synchronized void completed(long number, String path) {
        newest = path;
        if (number >= askedFrom) {
            askedFrom = NONE;
            isTaken = true;
            heldUntil = System.nanoTime() + (holds ? HELD_FOR.toNanos() : 0);
            notifyAll();
        }
    }

    /** Flink holds no lock here. A checkpoint that began now could complete just before the cancel, and not be committed. */
    private synchronized void awaitRelease() throws InterruptedException {
        for (long left = heldFor(); left > 0; left = heldFor()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    private long heldFor() {
        return heldUntil - System.nanoTime();
    }

    /** The job takes checkpoints as before. The result is the path of its newest; empty: it has completed none in this process. */
    public synchronized String release() {
        askedFrom = NONE;
        isTaken = false;
        hasFailed = false;
        heldUntil = System.nanoTime();
        notifyAll();
        return newest;
    }

    /**
     * Takes a checkpoint, or goes on waiting for that of the last call. With hold, no other one begins for a while.
     *
     * @return its path; null while it is under way; empty if it failed
     */
    public String take(boolean hold, Supplier<CompletableFuture<?>> trigger, Duration patience)
            throws InterruptedException {
        long next = counter.get(); // may ask the API server
        synchronized (this) {
            boolean isStale = isTaken && holds && heldFor() < HELD_FOR.toNanos() / 2;
            if (isStale || askedFrom == NONE && !isTaken && !hasFailed) {
                release();
                askedFrom = next;
                holds = hold;
                trigger.get().whenComplete((path, failure) -> noteFailure(next, failure));
            }
            long end = System.nanoTime() + patience.toNanos();
            while (askedFrom != NONE && end - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
            }
            String path = isTaken ? newest : hasFailed ? "" : null;
            isTaken = false;
            hasFailed = false;
            return path;
        }
    }

    /** Flink's answer has a time limit of its own, which a large checkpoint may pass. */
    private synchronized void noteFailure(long from, Throwable failure) {
        boolean failed = failure != null
                && ExceptionUtils.findThrowable(failure, TimeoutException.class).isEmpty();
        if (failed && askedFrom == from) {
            askedFrom = NONE;
            hasFailed = true;
            notifyAll();
        }
    }
}
