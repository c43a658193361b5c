package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.FlinkMembers.TRIGGER_CHECKPOINT;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.storage.Storage;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.environment.CheckpointConfig;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.slf4j.LoggerFactory;

/**
 * Triggers the first checkpoints of a job that continues from a snapshot. Sinks with transactions show no row before one, and
 * Flink waits a random part of the interval.
 */
public final class FirstCheckpoints {
    /** The job, as far as this class needs it. */
    interface Job {
        /** Throws when the job has ended. */
        boolean allTasksRun() throws Exception;

        /** Returns when the checkpoint is complete. */
        void takeCheckpoint() throws Exception;

        void sleep(long millis) throws InterruptedException;

        long nowMillis();
    }

    /** A source needs a moment to deliver, and a checkpoint without rows commits nothing. */
    static final long FOR_FIRST_ROWS = 200;

    /** A second checkpoint follows after so long, for sources that were slower. */
    static final long FOR_LATE_ROWS = 1_000;

    private static final long SHORTEST_POLL = 50;
    private static final long LONGEST_POLL = 2_000;
    private static final Duration GIVE_UP_AFTER = Duration.ofHours(1);
    private static final Map<JobID, Thread> WAITING = new ConcurrentHashMap<>();

    private FirstCheckpoints() {}

    /** Must see the graph before Flink does, which takes it apart. Flink keeps a least pause before the first checkpoint too. */
    public static boolean areWanted(StreamGraph graph, Configuration config) {
        if (!SavepointRestoreSettings.fromConfiguration(config).restoreSavepoint()) {
            return false;
        }
        CheckpointConfig checkpoints = graph.getCheckpointConfig();
        if (!checkpoints.isCheckpointingEnabled() || checkpoints.getMinPauseBetweenCheckpoints() > 0) {
            return false;
        }
        try {
            return Sinks.mayWaitForCheckpoints(graph);
        } catch (RuntimeException | LinkageError e) {
            return false; // the fence has logged that
        }
    }

    public static void start(Cluster cluster, JobID id, long interval) {
        Runnable work = () -> {
            try {
                trigger(inCluster(cluster, id), interval);
            } catch (Exception e) {
                LoggerFactory.getLogger(FirstCheckpoints.class).debug("Flink triggers the first checkpoint itself", e);
            } finally {
                WAITING.remove(id);
            }
        };
        Thread thread = Storage.newThread(work, "waterwheel-first-checkpoints");
        WAITING.put(id, thread);
        thread.start();
    }

    /** Flink would let a checkpoint follow the savepoint of a stop. */
    public static void cancel(JobID job) {
        Thread thread = WAITING.remove(job);
        if (thread != null) {
            thread.interrupt();
        }
    }

    static void trigger(Job job, long interval) throws Exception {
        long submitted = job.nowMillis();
        while (!job.allTasksRun()) {
            long waited = job.nowMillis() - submitted;
            if (waited > GIVE_UP_AFTER.toMillis()) {
                return;
            }
            job.sleep(Math.max(SHORTEST_POLL, Math.min(waited / 50, LONGEST_POLL)));
        }
        job.sleep(FOR_FIRST_ROWS);
        long began = job.nowMillis();
        job.takeCheckpoint();
        boolean nextIsFarOff = job.nowMillis() - began + FOR_LATE_ROWS < interval / 2;
        if (nextIsFarOff) {
            job.sleep(FOR_LATE_ROWS);
            job.takeCheckpoint();
        }
    }

    private static Job inCluster(Cluster cluster, JobID id) {
        return new Job() {
            @Override
            public boolean allTasksRun() throws Exception {
                return cluster.allTasksRun(id);
            }

            @Override
            public void takeCheckpoint() throws Exception {
                Cluster.ask(cluster.gateway, TRIGGER_CHECKPOINT, id).get();
            }

            @Override
            public void sleep(long millis) throws InterruptedException {
                Thread.sleep(millis);
            }

            @Override
            public long nowMillis() {
                return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
            }
        };
    }
}
