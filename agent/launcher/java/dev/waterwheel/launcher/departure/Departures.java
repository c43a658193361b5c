package dev.waterwheel.launcher.departure;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.internals.Misfit;
import dev.waterwheel.launcher.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.jobmanager.HighAvailabilityMode;
import org.apache.flink.runtime.rpc.RpcService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out in a JobManager what {@link Departure} decides about the leaving pods of its run, its own too. */
public final class Departures implements DeparturePort.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Departures.class);
    private static final String OWN_POD = "this JobManager";
    private static final Duration LOOK_EVERY = Duration.ofMillis(300);
    private static final Duration CALL_EVERY = Duration.ofSeconds(1);
    private static final Duration GONE_AFTER = Duration.ofSeconds(10);
    private static final Duration SHUTDOWN_TAKES = Duration.ofSeconds(4);
    private static final Duration CHECKPOINT_LIMIT = Duration.ofMinutes(1);
    private static final Duration COMMITS_TAKE = Duration.ofMillis(100);
    private static final Duration CANCELS_TAKE = Duration.ofMillis(200);
    /** Leaving TaskManagers have given up their slots by then. */
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

    private static final int EXIT_OF_SIGTERM = 143;

    private static final class LeavingPod {
        final Instant toldAt = Instant.now();
        final Instant killedAt;
        final CompletableFuture<Boolean> mayLeave = new CompletableFuture<>();
        volatile Instant askedAt = toldAt;

        LeavingPod(Instant killedAt) {
            this.killedAt = killedAt;
        }
    }

    private final Endpoints flink;
    /** Null without high availability: then the pod has no rights in Kubernetes, and no other JobManager can take its jobs. */
    private final RunConfigMaps configMaps;

    private final Map<String, LeavingPod> leaving = new ConcurrentHashMap<>();
    private final Semaphore arrivals = new Semaphore(0);
    private volatile Instant standbyCalledAt = Instant.EPOCH;

    private Departures(Endpoints flink, RunConfigMaps configMaps) {
        this.flink = flink;
        this.configMaps = configMaps;
    }

    /** Does nothing outside a pod. */
    public static void start(Configuration config, HighAvailabilityServices services, RpcService rpc) {
        Termination.ofPod().ifPresent(termination -> {
            try {
                Fit.require(Feature.HANDOVER);
                boolean isHighlyAvailable = HighAvailabilityMode.isHighAvailabilityModeActivated(config);
                Departures departures =
                        new Departures(new Endpoints(rpc), isHighlyAvailable ? new RunConfigMaps(config) : null);
                DeparturePort.serve(departures);
                Cluster.daemon(departures::decideForever, "waterwheel-departures")
                        .start();
                if (isHighlyAvailable) {
                    Cluster.daemon(() -> departures.standBy(services), "waterwheel-standby")
                            .start();
                }
                termination.putOff(departures::stay);
            } catch (IOException | Misfit | LinkageError e) {
                LOG.warn("This JobManager will leave at once when it is evicted", e);
            }
        });
    }

    private void stay(Instant killedAt) {
        if (!flink.hasJobs()) {
            return;
        }
        LOG.info("This pod is to leave. It works on until its work is taken over, at most until {}", killedAt);
        while (Instant.now().plus(SHUTDOWN_TAKES).isBefore(killedAt)
                && !mayLeave(OWN_POD, Duration.between(Instant.now(), killedAt))) {
            Termination.showSignOfLife();
        }
    }

    @Override
    public boolean mayLeave(String name, Duration timeLeft) {
        LeavingPod pod = leaving.computeIfAbsent(
                name, unknown -> new LeavingPod(Instant.now().plus(timeLeft)));
        pod.askedAt = Instant.now();
        if (arrivals.availablePermits() == 0) {
            arrivals.release();
        }
        return pod.mayLeave
                .copy()
                .completeOnTimeout(false, CALL_EVERY.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void standsBy() {
        standbyCalledAt = Instant.now();
    }

    /** Tells the leader that this JobManager could take over, for as long as it does not lead itself. */
    private void standBy(HighAvailabilityServices services) {
        Leader leader = null;
        while (true) {
            Termination.pause(CALL_EVERY.multipliedBy(2));
            try {
                if (!flink.leads() && !Cluster.isEnding()) {
                    leader = leader == null ? Leader.following(services) : leader;
                    DeparturePort.standBy(leader.host());
                }
            } catch (Exception e) {
                LOG.debug("The leading JobManager does not hear this one", e);
            }
        }
    }

    private void decideForever() {
        while (true) {
            arrivals.acquireUninterruptibly();
            try {
                decideUntilAllHaveLeft();
            } catch (RuntimeException | LinkageError e) {
                LOG.warn("Cannot hand over the work of the leaving pods", e);
                leaving.values().forEach(pod -> pod.mayLeave.complete(true));
            }
        }
    }

    private void decideUntilAllHaveLeft() {
        Instant hadJobAt = Instant.now();
        boolean isSaved = false;
        for (Map<String, LeavingPod> pods = waiting(); !pods.isEmpty(); pods = waiting()) {
            boolean hasJobs = flink.hasJobs();
            hadJobAt = hasJobs ? Instant.now() : hadJobAt;
            Departure departure = look(pods);
            departure.withoutJob = hasJobs ? null : Duration.between(hadJobAt, Instant.now());
            Departure.Step step = departure.next();
            if (step == Departure.Step.WORK_ON) {
                if (!isSaved) { // the grace may be shorter than the pods know
                    flink.checkpoint(CHECKPOINT_LIMIT);
                    isSaved = true;
                }
                Termination.pause(LOOK_EVERY);
                continue;
            }
            if (step == Departure.Step.HAND_OVER) {
                handOver(pods, departure.timeLeft);
            }
            pods.values().forEach(pod -> pod.mayLeave.complete(true));
        }
    }

    /** The pods that wait for an answer. Those that have stopped to ask are forgotten. */
    private Map<String, LeavingPod> waiting() {
        leaving.values().removeIf(pod -> pod.askedAt.plus(GONE_AFTER).isBefore(Instant.now()));
        Map<String, LeavingPod> pods = new HashMap<>(leaving);
        pods.values().removeIf(pod -> pod.mayLeave.isDone());
        return pods;
    }

    private Departure look(Map<String, LeavingPod> pods) {
        boolean leavesItself = pods.containsKey(OWN_POD);
        Departure departure = new Departure();
        if (configMaps != null) {
            departure.order = configMaps.order();
        } else {
            departure.order = leavesItself ? Departure.Order.NOW : Departure.Order.WHEN_REPLACED;
        }
        Instant now = Instant.now();
        departure.sinceFirstPod = Duration.between(
                times(pods, pod -> pod.toldAt).min(Comparator.naturalOrder()).orElseThrow(), now);
        departure.sinceLastPod = Duration.between(
                times(pods, pod -> pod.toldAt).max(Comparator.naturalOrder()).orElseThrow(), now);
        departure.timeLeft = Duration.between(
                now,
                times(pods, pod -> pod.killedAt).min(Comparator.naturalOrder()).orElseThrow());
        boolean hasStandby = standbyCalledAt.plus(CALL_EVERY.multipliedBy(4)).isAfter(now);
        departure.isReplaced = (hasStandby || !leavesItself) && flink.hasSlotsWithout(pods.keySet());
        return departure;
    }

    private static Stream<Instant> times(Map<String, LeavingPod> pods, Function<LeavingPod, Instant> which) {
        return pods.values().stream().map(which);
    }

    private void handOver(Map<String, LeavingPod> pods, Duration timeLeft) {
        LOG.info("Taking a checkpoint, after which these leave: {}", pods.keySet());
        boolean leavesItself = pods.containsKey(OWN_POD);
        Duration limit = Stream.of(timeLeft.minus(SHUTDOWN_TAKES.multipliedBy(2)), CHECKPOINT_LIMIT)
                .min(Comparator.naturalOrder())
                .orElseThrow();
        await(flink.checkpoint(CHECKPOINT_LIMIT), limit);
        Termination.pause(COMMITS_TAKE);
        await(
                flink.restartTasks(
                        leavesItself ? null : pods.keySet(), leavesItself ? CHECKPOINT_LIMIT : RESTART_PAUSE),
                CALL_EVERY);
        if (leavesItself && configMaps != null && flink.leads()) {
            pods.forEach((name, pod) -> {
                if (!name.equals(OWN_POD)) {
                    pod.mayLeave.complete(true);
                }
            });
            Termination.pause(CANCELS_TAKE);
            LOG.info("Leaving the jobs to the next JobManager");
            configMaps.releaseLease();
            Runtime.getRuntime().halt(EXIT_OF_SIGTERM);
        }
    }

    private static void await(CompletableFuture<Void> done, Duration limit) {
        done.completeOnTimeout(null, Math.max(limit.toMillis(), 0), TimeUnit.MILLISECONDS)
                .join();
    }
}
