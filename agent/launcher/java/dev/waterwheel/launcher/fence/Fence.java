package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.Fenced;
import dev.waterwheel.launcher.Saved;
import dev.waterwheel.launcher.storage.Address;
import dev.waterwheel.launcher.storage.Elsewhere;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.warmup.FirstCheckpoints;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The gates of one job. A failover writes a marker and then lists snapshots. Each gate records what the job is about to do and
 * then reads the marker. So the list has everything that this job can still commit.
 */
public final class Fence {
    private static final Logger LOG = LoggerFactory.getLogger(Fence.class);
    private static final Map<JobID, Fence> ALL = new ConcurrentHashMap<>();
    static final ExecutorService THREADS = Executors.newCachedThreadPool(task -> Storage.newThread(task, "waterwheel-fence"));

    /** A gate holds the lock of Flink's checkpoint coordinator. */
    private static final Duration GATE_LIMIT = Duration.ofSeconds(30);

    private static final int TRIES = 3;

    /** Flink aborts pending checkpoints when a stop begins. One that completes this long after the announcement shows that it is over. */
    private static final Duration STOP_BEGINS_WITHIN = Duration.ofMinutes(1);

    public final FenceSetup setup;
    private final JobID job;

    /** The job is the run's own, and was given no snapshot. */
    private final boolean startsEmpty;

    /** What the gate has added to each checkpoint. Written under the lock of Flink's coordinator. */
    public final LongSummaryStatistics gateNanos = new LongSummaryStatistics();

    public volatile LongSupplier nextNumber;
    public volatile boolean takenOver;
    /** The savepoint that made a restore needless; null: there was none. */
    public volatile Path savedAs;
    private volatile Stop stop;
    private volatile long triggered;
    private volatile long committed;
    private volatile CompletedCheckpoint origin;
    private volatile boolean emptyStartRecorded;
    private volatile Path lastVoid;
    private volatile Path lastStopping;
    private volatile boolean described;
    private volatile boolean directoryRecorded;

    private static final class Stop {
        final long at = System.nanoTime();
        final boolean byAgent;

        Stop(boolean byAgent) {
            this.byAgent = byAgent;
        }
    }

    private Fence(JobID job, FenceSetup setup, boolean startsEmpty) {
        this.job = job;
        this.startsEmpty = startsEmpty;
        this.setup = setup;
    }

    public static void register(JobID job, FenceSetup setup, boolean startsEmpty) {
        if (setup != null) {
            ALL.putIfAbsent(job, new Fence(job, setup, startsEmpty));
        }
    }

    /** Null: the launcher did not start this job. */
    public static Fence of(JobID job) {
        return ALL.get(job);
    }

    /** Says that a stop with a savepoint follows. Its savepoint commits without passing the store, so it is announced first. */
    public static void expectStop(JobID job, boolean byAgent) {
        FirstCheckpoints.cancel(job);
        Fence fence = of(job);
        if (fence != null) {
            fence.stop = new Stop(byAgent);
        }
    }

    /** Whether a job that has finished did so with the savepoint of the agent's stop. */
    boolean stoppedByAgent() {
        Stop last = stop;
        return last != null && last.byAgent && triggered > committed;
    }

    public void beforeSnapshot(long number) throws IOException {
        triggered = number;
        if (takenOver) {
            throw new Fenced();
        }
        if (stop != null) {
            lastStopping = announce(lastStopping, Snapshots.STOPPING + number);
        }
    }

    public void beforeCommit(CompletedCheckpoint checkpoint) throws IOException {
        if (own(checkpoint)) { // Flink also adds the snapshot that the job starts from, and restores it next
            long began = System.nanoTime();
            pass(GATE_LIMIT);
            gateNanos.accept(System.nanoTime() - began);
        }
    }

    /** Comes before a checkpoint commits, also in a job without gates. See {@link Elsewhere}. */
    public void recordDirectory(CompletedCheckpoint checkpoint) throws IOException {
        if (directoryRecorded || !own(checkpoint)) {
            return;
        }
        Path record = inJobDirectory(Elsewhere.RECORD);
        Optional<Address> directory = Elsewhere.directoryOf(checkpoint.getExternalPointer(), record.getParent());
        if (directory.isPresent()) {
            within(GATE_LIMIT, () -> TermFiles.write(record, directory.get().toString()));
        }
        directoryRecorded = true;
    }

    public void afterCommit(CompletedCheckpoint checkpoint) {
        committed = checkpoint.getCheckpointID();
        Stop last = stop;
        if (last != null && System.nanoTime() - last.at > STOP_BEGINS_WITHIN.toNanos()) {
            stop = null;
        }
        if (own(checkpoint)) {
            OldTransactions.end(setup, origin);
        }
    }

    /** Tasks that start abort the transactions of all later snapshots. From null, the job has no snapshot. */
    public void beforeRestore(CompletedCheckpoint from) throws IOException {
        if (takenOver) {
            throw new Fenced();
        }
        recordOrigin(from);
        long after = from == null ? 0 : from.getCheckpointID();
        long before = nextNumber.getAsLong();
        if (before > after + 1) {
            // Flink would go back behind the savepoint of a stop, whose output may be committed.
            savedAs = within(GATE_LIMIT, () -> Snapshots.ofStop(setup.job(), setup.term(), setup.run(), after + 1));
            if (savedAs != null) {
                throw new Saved();
            }
            lastVoid = announce(lastVoid, Snapshots.VOID + after + "-" + before);
        } else {
            pass(GATE_LIMIT);
        }
    }

    /** Flink first asks for a checkpoint of the job's own, also if the job was given a snapshot. So null alone is no empty start. */
    private void recordOrigin(CompletedCheckpoint from) throws IOException {
        if (from != null && !own(from) && origin == null) {
            within(GATE_LIMIT, () -> TermFiles.write(inJobDirectory(Snapshots.ORIGIN), from.getExternalPointer()));
            recordContinuation(from.getExternalPointer());
            origin = from;
        } else if (startsEmpty && !emptyStartRecorded) {
            within(GATE_LIMIT, () -> TermFiles.write(inJobDirectory(Snapshots.ORIGIN), Address.NOTHING));
            emptyStartRecorded = true;
        }
    }

    /** A job that may only read the other job's directory must start all the same. */
    private void recordContinuation(String snapshot) {
        try {
            within(GATE_LIMIT, () -> {
                Continuation.record(setup.job(), snapshot);
                return null;
            });
        } catch (IOException e) {
            LOG.info("Job {} could not record beside {} that it continues from there: {}", job, snapshot, e.getMessage());
        }
    }

    /** Writes a record, reads the marker, and deletes the record that the new one replaces. */
    private Path announce(Path earlier, String name) throws IOException {
        Path record = within(GATE_LIMIT, () -> TermFiles.write(inJobDirectory(name), ""));
        pass(GATE_LIMIT);
        if (earlier != null && !earlier.equals(record)) {
            THREADS.submit(() -> earlier.getFileSystem().delete(earlier, false)); // it does no harm if it stays
        }
        return record;
    }

    /** Returns only if the storage answered that there is no marker. The result are the names of the job's records. */
    public List<String> pass(Duration limit) throws IOException {
        List<String> names = takenOver ? null : within(limit, this::records);
        if (names != null && !TermFiles.fenced(names, setup.term())) {
            return names;
        }
        if (!takenOver) {
            LOG.warn("A failover has taken job {} over. It ends here, and keeps its checkpoints", job);
        }
        takenOver = true;
        throw new Fenced();
    }

    /** A list counts only with a file of this term in it: some file systems show a directory that they cannot read as empty. */
    private List<String> records() throws IOException {
        TermFiles files = setup.files();
        List<String> names = described ? files.names() : List.of();
        if (!names.contains(files.sinks().getName())) {
            TermFiles.write(files.sinks(), Answer.JSON.writeValueAsString(setup.prefixes));
            described = true;
            names = files.names();
        }
        if (!names.contains(files.sinks().getName())) {
            throw new IOException("The state storage does not list " + files.sinks() + " after it was written");
        }
        return names;
    }

    /** To Flink, each snapshot that a job is started from is a savepoint. */
    private static boolean own(CompletedCheckpoint checkpoint) {
        return !checkpoint.getProperties().isSavepoint();
    }

    private Path inJobDirectory(String name) throws IOException {
        return new Path(new Path(setup.checkpoints(), job.toHexString()), name);
    }

    /** Tries some work in the storage a few times, and gives up after a limit. */
    public static <T> T within(Duration limit, Callable<T> work) throws IOException {
        Future<T> done = THREADS.submit(() -> {
            for (int left = TRIES - 1; ; left--) {
                try {
                    return work.call();
                } catch (IOException e) {
                    if (left == 0) {
                        throw e;
                    }
                    Thread.sleep(500);
                }
            }
        });
        try {
            return done.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException("The job's fence in the state storage cannot be read or written", e.getCause());
        } catch (TimeoutException e) {
            throw new SocketTimeoutException("The state storage did not answer within " + limit.toSeconds() + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            done.cancel(true);
        }
    }
}
