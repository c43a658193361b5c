package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.input.Records;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.StringUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the systems that a job reads whether they still have its position, each time that Flink restores the job. A system that
 * gives no answer blocks nothing, and is asked again. Some sources are also watched while the job runs.
 */
public final class SourceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SourceWatch.class);
    private static final Map<JobID, SourceWatch> OF_JOBS = new ConcurrentHashMap<>();
    /** The job is down while a restore waits. */
    private static final Duration RESTORE_WAITS = Duration.ofSeconds(5);

    private static final Duration STOP_WAITS = Duration.ofSeconds(5);
    private static final Duration TOOL_WAITS = Duration.ofSeconds(3);
    private static final Duration BETWEEN_LOOKS = Duration.ofSeconds(30);
    private static final Duration BETWEEN_FIRST_LOOKS = Duration.ofSeconds(5);

    /** By the ids of their operators. */
    private final Map<String, AskedSource> sources;

    /** By the same ids: the skipped records that no checkpoint has passed yet. A source that skips none is left out. */
    private final Map<String, Records> skipsAhead;

    private final WatchedJob job;
    private final Claims claims;
    private final Map<AskedSource, Thread> asking = new HashMap<>();
    private final boolean hasSavepoint;
    private final CountDownLatch ended = new CountDownLatch(1);
    private boolean hasRestored;
    private long firstCheckpoint;

    /** Whether the servers of the claims have had their time to answer. */
    private volatile boolean hasAskedServers;

    /** That the job has restored or completed; null: none. */
    private volatile CompletedCheckpoint newest;

    private SourceWatch(
            Map<String, AskedSource> sources,
            Map<String, Records> skipsAhead,
            WatchedJob job,
            Claims claims,
            boolean hasSavepoint) {
        this.sources = sources;
        this.skipsAhead = skipsAhead;
        this.job = job;
        this.claims = claims;
        hasAskedServers = claims.all.isEmpty() || sources.isEmpty();
        this.hasSavepoint = hasSavepoint;
    }

    /** What is known of the sources of a job, or else the ends of their inputs. It is empty for a job that is not watched. */
    public static Map<String, Object> report(JobID job, boolean wantsEnds) throws InterruptedException {
        SourceWatch of = OF_JOBS.get(job);
        if (of == null) {
            return Map.of();
        }
        return wantsEnds ? of.ends() : of.answer();
    }

    /** By vertex. A source whose system does not answer in time is left out. */
    private Map<String, Object> ends() throws InterruptedException {
        Map<String, Object> ends = new ConcurrentHashMap<>();
        Thread thread = start(() -> sources.values().forEach(source -> askEnd(source, ends)));
        thread.join(TOOL_WAITS.toMillis());
        thread.interrupt();
        return new HashMap<>(ends);
    }

    private void askEnd(AskedSource source, Map<String, Object> ends) {
        try {
            if (!Thread.currentThread().isInterrupted()) {
                Connectors.ask(Connectors.SOURCES, connector -> connector.askEnd(source, job.classes))
                        .ifPresent(end -> ends.put((String) source.facts().get("vertex"), end));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | LinkageError e) {
            source.logSilence(e);
        }
    }

    private synchronized Map<String, Object> answer() {
        // In this order, a question that ends meanwhile is not taken as told.
        boolean isAsking = !hasRestored
                || !hasAskedServers
                || sources.values().stream().anyMatch(source -> isAsked(source) && source.unanswered() == null);
        boolean isWatching = !claims.areIdentified()
                || sources.values().stream()
                        .anyMatch(source -> source.isWatched() || source.unanswered() != null || isAsked(source));
        sources.values().forEach(AskedSource::noteReport);
        List<Map<String, Object>> all = new ArrayList<>();
        sources.values().forEach(source -> all.add(source.facts()));
        return Map.of(
                "sources",
                all,
                "asking",
                isAsking,
                "watching",
                isWatching,
                "claims",
                claims.describe(),
                "skipping",
                tellSkipping());
    }

    /** As flink.Status.Skipping. */
    private String tellSkipping() {
        if (skipsAhead.isEmpty()) {
            return "";
        }
        Map<String, OperatorState> states = statesOf(newest);
        try {
            for (Map.Entry<String, Records> source : skipsAhead.entrySet()) {
                if (!source.getValue().isEmpty()) {
                    source.setValue(source.getValue().aheadOf(Connectors.readPositions(states.get(source.getKey()))));
                }
            }
        } catch (IOException e) {
            LOG.warn("It is not known yet whether the job has passed the records that it skips", e);
        }
        return skipsAhead.values().stream().allMatch(Records::isEmpty) ? "Passed" : "Ahead";
    }

    /** Takes a job before it starts. */
    public static void expect(JobInput input, Configuration config, String checkpoints, ClassLoader classes) {
        StreamGraph graph = input.graph;
        try {
            Map<Integer, byte[]> hashes = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
            Map<String, AskedSource> all = new LinkedHashMap<>();
            Map<String, Records> skips = new HashMap<>();
            WatchedJob job = new WatchedJob(checkpoints, classes);
            for (StreamNode node : Outline.nodesOf(graph)) {
                Connectors.askAboutParts(node, (connector, part) -> connector.watchPosition(part, job))
                        .ifPresent(source -> {
                            String id = StringUtils.byteToHexString(hashes.get(node.getId()));
                            source.noteGraph(graph, node);
                            source.tell("vertex", id);
                            source.tell("operator", node.getOperatorName());
                            input.watch(node).ifPresent(source::remember);
                            source.tellUnknown(
                                    Unknown.UNCORRECTED,
                                    Uncorrected.findIn(node).isPresent());
                            String savedId = node.getUserHash() == null ? id : node.getUserHash();
                            all.put(savedId, source);
                            input.findSkips(node).ifPresent(records -> skips.put(savedId, records));
                        });
            }
            boolean hasSavepoint =
                    SavepointRestoreSettings.fromConfiguration(config).restoreSavepoint();
            OF_JOBS.putIfAbsent(JobIds.idOf(config), new SourceWatch(all, skips, job, Claims.of(graph), hasSavepoint));
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("It will not be known whether the sources of this job still have their positions", e);
        }
    }

    /** The checkpoint is null if the job starts without state. */
    public static void beforeRestore(JobID job, CompletedCheckpoint checkpoint) throws InterruptedException {
        SourceWatch of = OF_JOBS.get(job);
        long deadline = System.nanoTime() + RESTORE_WAITS.toNanos();
        for (Thread first : of == null ? List.<Thread>of() : of.askAll(checkpoint)) {
            TimeUnit.NANOSECONDS.timedJoin(first, deadline - System.nanoTime());
        }
    }

    /** Returns the threads that the restore has to wait for. */
    private synchronized List<Thread> askAll(CompletedCheckpoint checkpoint) {
        if (checkpoint == null && hasSavepoint) { // Flink looks for a checkpoint of the job first
            return List.of();
        }
        Map<String, OperatorState> states = statesOf(checkpoint);
        long number = numberOf(checkpoint);
        newest = checkpoint;
        boolean isFirst = !hasRestored;
        hasRestored = true;
        if (isFirst && !sources.isEmpty()) {
            firstCheckpoint = number;
            sources.forEach((id, source) -> source.tell("anew", !states.containsKey(id)));
            start(this::watch);
        }
        List<Thread> first = new ArrayList<>();
        sources.forEach((id, source) -> {
            if (isAsked(source)) {
                return;
            }
            boolean isFirstStillOpen = source.unanswered() != null && number == firstCheckpoint;
            Restore restore = new Restore(states.get(id), number, isFirst || isFirstStillOpen);
            Thread thread = start(() -> source.tryAsking(restore, restore.saved, job.classes));
            asking.put(source, thread);
            first.addAll(source.isAskedFirst() ? List.of(thread) : List.of());
        });
        return first;
    }

    /** Gives the sources a moment to note what their saved positions will need, and no later run can find out. */
    public static void beforeStop(JobID job) throws InterruptedException {
        SourceWatch of = OF_JOBS.get(job);
        if (of != null) {
            of.sources.values().forEach(AskedSource::hurry);
            of.start(() -> of.sources.values().forEach(of::noteBeforeStop)).join(STOP_WAITS.toMillis());
        }
    }

    private void noteBeforeStop(AskedSource source) {
        try {
            if (source.owesNote()) {
                awaitAnswer(source);
                source.noteBeforeStop(numberOf(newest), job.classes);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | LinkageError e) {
            source.logSilence(e);
        }
    }

    private void awaitAnswer(AskedSource source) throws InterruptedException {
        Thread thread;
        synchronized (this) {
            thread = asking.get(source);
        }
        if (thread != null) {
            thread.join();
        }
    }

    public static void noteCheckpoint(JobID job, CompletedCheckpoint checkpoint) {
        SourceWatch of = OF_JOBS.get(job);
        if (of != null) {
            of.newest = checkpoint;
        }
    }

    private void watch() {
        try (job) {
            claims.identifyServers(job.classes);
            hasAskedServers = true;
            while (awaitNextRound()) {
                sources.forEach(this::look);
                claims.identifyServers(job.classes);
            }
        } catch (InterruptedException | InterruptedIOException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Meanwhile it looks at the sources that start. It returns false when the job has ended. */
    private boolean awaitNextRound() throws InterruptedException {
        long due = System.nanoTime() + BETWEEN_LOOKS.toNanos();
        while (!ended.await(BETWEEN_FIRST_LOOKS.toMillis(), TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - due >= 0) {
                return true;
            }
            sources.forEach((id, source) -> {
                if (source.isStarting()) {
                    look(id, source);
                }
            });
        }
        return false;
    }

    private void look(String id, AskedSource source) {
        if (ended.getCount() == 0 || isAsked(source)) {
            return;
        }
        CompletedCheckpoint checkpoint = newest;
        try {
            OperatorState state = statesOf(checkpoint).get(id);
            if (!askAgain(source, state)) {
                source.look(state, numberOf(checkpoint));
            }
        } catch (Exception | LinkageError e) {
            source.logSilence(e);
        }
    }

    /** Returns whether the source has an open question. */
    private synchronized boolean askAgain(AskedSource source, OperatorState state) {
        Restore open = source.unanswered();
        if (open != null && !isAsked(source)) {
            asking.put(source, start(() -> source.tryAsking(open, state, job.classes)));
        }
        return open != null;
    }

    private synchronized boolean isAsked(AskedSource source) {
        return asking.containsKey(source) && asking.get(source).isAlive();
    }

    private Thread start(Runnable task) {
        Thread thread = Cluster.daemon(task, "waterwheel-source");
        thread.setContextClassLoader(job.classes);
        thread.start();
        return thread;
    }

    private static Map<String, OperatorState> statesOf(CompletedCheckpoint checkpoint) {
        Map<String, OperatorState> states = new HashMap<>();
        if (checkpoint != null) {
            checkpoint.getOperatorStates().forEach((id, state) -> states.put(id.toHexString(), state));
        }
        return states;
    }

    private static long numberOf(CompletedCheckpoint checkpoint) {
        return checkpoint == null ? 0 : checkpoint.getCheckpointID();
    }

    /** A shared Flink outlives its jobs. */
    public static void forget(JobID job) {
        SourceWatch of = OF_JOBS.remove(job);
        if (of != null) {
            of.ended.countDown();
        }
    }
}
