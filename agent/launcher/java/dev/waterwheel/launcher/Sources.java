package dev.waterwheel.launcher;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.dag.Pipeline;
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
 * gives no answer blocks nothing. As a tool it answers with what is known, and takes the job's id. With the
 * further argument "ends", it answers with the ends of the job's topics.
 */
public final class Sources {
    private static final Logger LOG = LoggerFactory.getLogger(Sources.class);
    private static final Map<JobID, Sources> OF_JOBS = new ConcurrentHashMap<>();
    /** The job is down while a restore waits. */
    private static final Duration RESTORE_WAITS = Duration.ofSeconds(5);

    private static final Duration TOOL_WAITS = Duration.ofSeconds(3);

    /** By the ids of their operators. */
    private final Map<String, AskedSource> sources;
    /** Its own, since a shared Flink closes the program's after the start. */
    private final URLClassLoader classes;

    private final Map<AskedSource, Thread> asking = new HashMap<>();
    private final boolean hasSavepoint;
    private boolean hasRestored;

    private Sources(Map<String, AskedSource> sources, boolean hasSavepoint, ClassLoader program) {
        this.hasSavepoint = hasSavepoint;
        this.sources = sources;
        URL[] classPath = program instanceof URLClassLoader ? ((URLClassLoader) program).getURLs() : new URL[0];
        classes = new URLClassLoader(classPath, Sources.class.getClassLoader());
    }

    public static void main(String[] args) throws Exception {
        Sources job = OF_JOBS.get(JobID.fromHexString(args[0]));
        Answer.give(job == null ? Map.of() : args.length > 1 ? job.ends() : job.answer());
    }

    /** By vertex. A source whose Kafka does not answer in time is left out. */
    private Map<String, Object> ends() throws InterruptedException {
        Map<String, Object> ends = new ConcurrentHashMap<>();
        Thread thread =
                Cluster.daemon(() -> sources.values().forEach(source -> askEnd(source, ends)), "waterwheel-source");
        thread.setContextClassLoader(classes);
        thread.start();
        thread.join(TOOL_WAITS.toMillis());
        thread.interrupt();
        return new HashMap<>(ends);
    }

    private void askEnd(AskedSource source, Map<String, Object> ends) {
        try {
            if (source instanceof TopicSource && !Thread.currentThread().isInterrupted()) {
                ends.put((String) source.facts().get("vertex"), ((TopicSource) source).end(classes));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | LinkageError e) {
            logSilence(source, e);
        }
    }

    private synchronized Map<String, Object> answer() {
        List<Map<String, Object>> all = new ArrayList<>();
        sources.values().forEach(source -> all.add(source.facts()));
        return Map.of(
                "sources",
                all,
                "asking",
                !hasRestored || asking.values().stream().anyMatch(Thread::isAlive));
    }

    /** Takes a job before it starts. */
    static void expect(Pipeline pipeline, Configuration config, ClassLoader classes) {
        if (!(pipeline instanceof StreamGraph) || JobManager.unfenced != null) {
            return;
        }
        try {
            StreamGraph graph = (StreamGraph) pipeline;
            Map<Integer, byte[]> hashes = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
            Map<String, AskedSource> all = new LinkedHashMap<>();
            for (StreamNode node : Outline.nodesOf(graph)) {
                AskedSource source = node.getInEdges().isEmpty() ? AskedSource.of(node.getOperatorFactory()) : null;
                if (source != null) {
                    String id = StringUtils.byteToHexString(hashes.get(node.getId()));
                    source.tell("vertex", id);
                    source.tell("operator", node.getOperatorName());
                    all.put(node.getUserHash() == null ? id : node.getUserHash(), source);
                }
            }
            boolean hasSavepoint =
                    SavepointRestoreSettings.fromConfiguration(config).restoreSavepoint();
            OF_JOBS.putIfAbsent(Jobs.idOf(config), new Sources(all, hasSavepoint, classes));
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("It will not be known whether the sources of this job still have their positions", e);
        }
    }

    /** The checkpoint is null if the job starts without state. */
    static void beforeRestore(JobID job, CompletedCheckpoint checkpoint) throws InterruptedException {
        Sources of = OF_JOBS.get(job);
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
        Map<String, OperatorState> states = new HashMap<>();
        if (checkpoint != null) {
            checkpoint.getOperatorStates().forEach((id, state) -> states.put(id.toHexString(), state));
        }
        boolean isFirst = !hasRestored;
        hasRestored = true;
        List<Thread> first = new ArrayList<>();
        sources.forEach((id, source) -> {
            if (isFirst) {
                source.tell("anew", !states.containsKey(id));
            }
            if (asking.containsKey(source) && asking.get(source).isAlive()) {
                return;
            }
            Thread thread = Cluster.daemon(() -> ask(source, states.get(id), isFirst), "waterwheel-source");
            thread.setContextClassLoader(classes);
            thread.start();
            asking.put(source, thread);
            first.addAll(source.isAskedFirst() ? List.of(thread) : List.of());
        });
        return first;
    }

    private void ask(AskedSource source, OperatorState saved, boolean isFirst) {
        try {
            source.ask(saved, isFirst, classes);
        } catch (Exception | LinkageError e) {
            logSilence(source, e);
        }
    }

    /** Logs only the class of the failure: a message can repeat a part of the login. */
    private static void logSilence(AskedSource source, Throwable failure) {
        Throwable cause = failure.getCause() == null ? failure : failure.getCause();
        LOG.info("A question about {} got no answer: {}", source.facts().get("operator"), cause.getClass());
    }

    /** A shared Flink outlives its jobs. */
    static void forget(JobID job) throws IOException {
        Sources ended = OF_JOBS.remove(job);
        if (ended != null) {
            ended.classes.close();
        }
    }
}
