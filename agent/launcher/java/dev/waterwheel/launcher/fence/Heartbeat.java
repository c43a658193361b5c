package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.Fenced;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows in the state storage that a job lives and how it progresses, and cancels it when it finds the marker there. It needs no agent. */
public final class Heartbeat {
    private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);
    private static final Duration LIMIT = Duration.ofSeconds(10);

    /** Flink waits for the end of a job in the main thread of its scheduler. */
    private static final Duration END_LIMIT = Duration.ofSeconds(5);

    /** The runs whose first job has finished, by their directories. A program can start further jobs after that. */
    private static final Set<String> FINISHED = ConcurrentHashMap.newKeySet();

    public final Progress progress;
    private final Fence fence;
    private final Callable<?> cancel;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile String state = "running";
    private boolean failing;

    public Heartbeat(Fence fence, Callable<?> cancel, Callable<AccessExecutionGraph> readJob) {
        this.fence = fence;
        this.cancel = cancel;
        progress = new Progress(fence.setup.checkpointMillis, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        repeatUntilEnd(this::beat);
        repeatUntilEnd(() -> readTasks(readJob)); // apart, since a busy scheduler must not delay a heartbeat
    }

    private void repeatUntilEnd(Runnable work) {
        Fence.THREADS.submit(() -> {
            do {
                work.run();
            } while (!ended.await(fence.setup.beatMillis, TimeUnit.MILLISECONDS));
            return null;
        });
    }

    private void readTasks(Callable<AccessExecutionGraph> readJob) {
        try {
            progress.sawJob(readJob.call());
        } catch (Exception e) {
            LOG.debug("Flink does not tell of the job's tasks", e);
            progress.sawNoAnswer();
        }
    }

    private void beat() {
        try {
            try {
                write(fence.pass(LIMIT), LIMIT);
            } catch (Fenced e) {
                cancel.call();
            }
            failing = false;
        } catch (Exception e) {
            if (!failing) {
                LOG.warn("The job's heartbeat failed", e);
            }
            failing = true;
            progress.sawStorageError();
        }
    }

    /** Repeats the probes of witnesses, which shows them that they share this storage and not a copy of it. */
    private void write(List<String> records, Duration limit) throws IOException {
        TermFiles files = fence.setup.files();
        Fence.within(limit, () -> {
            String written;
            do {
                written = currentState();
                TermFiles.write(files.alive(), Answer.JSON.writeValueAsString(Map.of(
                        "run", fence.setup.run(), "beat", UUID.randomUUID().toString(), "every", fence.setup.beatMillis, "probes", files.probes(records),
                        "progress", progress.report(), "limited", !fence.setup.isExact(), "state", written)));
            } while (!written.equals(currentState())); // a slow write may have replaced the record of the job's end
            return null;
        });
    }

    private String currentState() {
        return FINISHED.contains(fence.setup.directory) ? "finished" : state;
    }

    /** Records the end of the job. Returns whether Flink may delete checkpoints, as it does for that status. */
    public boolean end(JobStatus status) {
        ended.countDown();
        boolean finished = status == JobStatus.FINISHED && !fence.stoppedByAgent();
        if (finished) {
            FINISHED.add(fence.setup.directory);
        }
        try {
            if (status.isGloballyTerminalState()) { // else another JobManager may go on with it
                state = status == JobStatus.FINISHED ? "stopped" : "ended";
                write(List.of(), END_LIMIT);
            }
            fence.pass(END_LIMIT);
        } catch (IOException e) {
            LOG.info("The job's checkpoints are kept: {}", e.getMessage());
            return false;
        }
        return !finished; // a failover continues from the last one, and so repeats nothing
    }
}
