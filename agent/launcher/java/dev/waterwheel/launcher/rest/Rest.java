package dev.waterwheel.launcher.rest;

import static dev.waterwheel.internals.FlinkMembers.COORDINATOR_CLOCK;
import static dev.waterwheel.internals.FlinkMembers.COORDINATOR_LOCK;
import static dev.waterwheel.internals.FlinkMembers.RESCHEDULE_TRIGGER;

import dev.waterwheel.launcher.cluster.Actors;
import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.CheckpointCoordinator;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.executiongraph.ExecutionGraph;
import org.apache.flink.runtime.metrics.MetricRegistryImpl;
import org.apache.flink.runtime.resourcemanager.ResourceManager;
import org.apache.flink.runtime.resourcemanager.ResourceManagerGateway;
import org.apache.flink.util.clock.Clock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches one job for as long as this JobManager leads it, and postpones its checkpoints while {@link Quiet} allows that. */
public final class Rest {
    private static final Logger LOG = LoggerFactory.getLogger(Rest.class);
    private static final Map<JobID, RestSetup> SETUPS = new ConcurrentHashMap<>();

    /** A job that works is asked no more often than this, and for at most a small part of the time. */
    private static final long SHORTEST_PAUSE_AT_WORK = 5_000;

    private static final int PAUSE_FOR_EACH_LOOK = 20;

    private final JobID job;
    private final RestSetup setup;
    private final Actors actors;
    private final MetricRegistryImpl metrics;
    private final Runnable tellOfRest;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** These are of the job's present attempt. Flink makes a new graph for each. */
    private ExecutionGraph graph;

    private RowCount rows;
    private volatile Quiet quiet;
    private boolean rests;

    private Rest(JobID job, RestSetup setup, Actors actors, MetricRegistryImpl metrics, Runnable tellOfRest) {
        this.job = job;
        this.setup = setup;
        this.actors = actors;
        this.metrics = metrics;
        this.tellOfRest = tellOfRest;
    }

    /** Takes the configuration of a job that starts or comes back. */
    public static void register(JobID job, Configuration config) throws IOException {
        Optional.ofNullable(RestSetup.of(config)).ifPresent(setup -> SETUPS.put(job, setup));
    }

    /** Returns nothing if the job's checkpoints do not rest. tellOfRest is called each time that one was postponed. */
    public static Optional<Rest> start(JobID job, Actors actors, MetricRegistryImpl metrics, Runnable tellOfRest) {
        Optional<Rest> started =
                Optional.ofNullable(SETUPS.remove(job)).map(setup -> new Rest(job, setup, actors, metrics, tellOfRest));
        started.ifPresent(
                rest -> Storage.newThread(rest::watch, "waterwheel-rest").start());
        return started;
    }

    /** Never throws, since Flink is about to commit the checkpoint. */
    public void sawCheckpoint(CompletedCheckpoint checkpoint) {
        Quiet attempt = quiet;
        try {
            if (attempt != null && !checkpoint.getProperties().isSavepoint()) {
                attempt.sawCheckpoint(checkpoint.getTimestamp(), setup.hasOpenWork(checkpoint));
            }
        } catch (RuntimeException | LinkageError e) {
            attempt.sawActivity(System.currentTimeMillis());
        }
    }

    public void end() {
        ended.countDown();
    }

    private void watch() {
        long pause = SHORTEST_PAUSE_AT_WORK;
        try {
            while (!ended.await(pause, TimeUnit.MILLISECONDS)) {
                long began = System.currentTimeMillis();
                noteRest(look(began));
                long took = System.currentTimeMillis() - began;
                pause = Math.max(0, setup.intervalMillis / 2 - took);
                if (!rests) {
                    pause = Math.max(pause, Math.max(SHORTEST_PAUSE_AT_WORK, took * PAUSE_FOR_EACH_LOOK));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void noteRest(boolean restsNow) {
        if (restsNow) {
            tellOfRest.run();
        }
        if (restsNow != rests) {
            LOG.debug("The checkpoints of job {} {}", job, restsNow ? "rest" : "have their own interval again");
        }
        rests = restsNow;
    }

    /** Returns whether the next checkpoint was postponed. */
    private boolean look(long began) {
        try {
            followAttempt(began);
            long count = rows.count();
            quiet.sawRows(count, System.currentTimeMillis());
            return postpone(graph.getCheckpointCoordinator(), began);
        } catch (Exception | LinkageError e) {
            LOG.debug("It is not known whether job {} is quiet", job, e);
            Optional.ofNullable(quiet).ifPresent(attempt -> attempt.sawActivity(System.currentTimeMillis()));
            return false;
        }
    }

    private void followAttempt(long now) {
        ExecutionGraph present = actors.findExecuting(job).orElseThrow();
        if (present != graph) {
            ResourceManager<?> resources = actors.list(ResourceManager.class).get(0);
            ResourceManagerGateway gateway = resources.getSelfGateway(ResourceManagerGateway.class);
            rows = new RowCount(present, setup.committers, gateway, metrics.getMetricQueryServiceRpcService());
            quiet = new Quiet(setup.intervalMillis, now);
            graph = present;
        }
    }

    /** A stop with a savepoint ends Flink's triggers, and nothing may start them again. */
    private boolean postpone(CheckpointCoordinator coordinator, long countBegan) {
        synchronized (COORDINATOR_LOCK.<Object>get(coordinator)) {
            long wait = quiet.findNextCheckpoint(countBegan) - System.currentTimeMillis();
            boolean isIdle = coordinator.getNumberOfPendingCheckpoints() == 0 && !coordinator.isTriggering();
            if (wait <= 0 || !isIdle || !coordinator.isPeriodicCheckpointingStarted()) {
                return false;
            }
            long now = COORDINATOR_CLOCK.<Clock>get(coordinator).relativeTimeMillis();
            RESCHEDULE_TRIGGER.call(coordinator, now, Math.min(wait, setup.intervalMillis));
            return true;
        }
    }
}
