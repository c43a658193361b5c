package dev.waterwheel.launcher.rest;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/** What a rest must know of a job. It is part of the job's graph, so it outlives the JobManager. */
public final class RestSetup {
    private static final String KEY = "waterwheel.rest";

    /** The agent sets it unless the spec says "optimize: never". */
    private static final String OPTIMIZES = "waterwheel.speed";

    /** Has the answer, as a rule of package speed. */
    private static final String ANSWER = OPTIMIZES + ".of-rest";

    /** Flink cuts the name of an operator in its metrics. */
    private static final int LONGEST_NAME = 80;

    public long intervalMillis;

    /** The operators after a sink's writer, as metrics name them. Each checkpoint sends them a record. */
    public Set<String> committers = new HashSet<>();

    /** By the id of a writer, its states that have an entry for as long as it has work that ends by time. */
    public Map<String, List<String>> openWork = new HashMap<>();

    /** Gives a job its setup if its checkpoints may rest, and in any case the reason. */
    public static void attach(StreamGraph graph, Configuration given) {
        Configuration config = new Configuration(given);
        config.addAll(graph.getJobConfiguration());
        long interval = graph.getCheckpointConfig().getCheckpointInterval();
        boolean isFrequent = interval > 0 && interval <= Quiet.LONGEST_REST / 2;
        boolean isBatch = config.get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
        if (!config.containsKey(OPTIMIZES) || !isFrequent || isBatch) {
            return;
        }
        try {
            RestSetup setup = new RestSetup();
            setup.intervalMillis = interval;
            Optional<String> obstacle = setup.read(graph, config);
            if (obstacle.isEmpty()) {
                graph.getJobConfiguration().setString(KEY, Answer.JSON.writeValueAsString(setup));
            }
            graph.getJobConfiguration()
                    .setString(ANSWER, obstacle.map(why -> "no-rest:" + why).orElse("rest"));
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(RestSetup.class).warn("The checkpoints of this job will not rest", e);
        }
    }

    /** Null: the job's checkpoints do not rest. */
    static RestSetup of(Configuration job) throws IOException {
        String text = job.getString(KEY, "");
        return text.isEmpty() ? null : Answer.JSON.readValue(text, RestSetup.class);
    }

    private Optional<String> read(StreamGraph graph, Configuration config) {
        if (config.containsKey("execution.checkpointing.interval-during-backlog")) {
            return Optional.of("given");
        }
        if (!Fit.has(Feature.REST) || !Fit.has(Feature.HANDOVER) || !Fit.has(Feature.FENCE)) {
            return Optional.of("build");
        }
        if (!graph.getStreamNodes().stream()
                .filter(node -> node.getInEdges().isEmpty())
                .allMatch(Connectors::canRest)) {
            return Optional.of("source");
        }
        Sinks sinks = new Sinks(graph, 0);
        if (sinks.limits.contains(Sinks.UNKNOWN) || !readWriters(graph, sinks.destinations.keySet())) {
            return Optional.of("sink");
        }
        Set<StreamNode> writers = new HashSet<>(sinks.destinations.keySet());
        writers.addAll(sinks.repeatingNodes); // Kafka's sink has a committer without transactions too
        readCommitters(graph, writers);
        return Optional.empty();
    }

    /** Returns false if it is not known of some writer what it needs checkpoints for. */
    private boolean readWriters(StreamGraph graph, Set<StreamNode> writers) {
        Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
        for (StreamNode writer : writers) {
            Optional<List<String>> states = Connectors.ask(Connectors.SINKS, sink -> sink.nameOpenWork(writer));
            if (states.isEmpty()) {
                return false;
            }
            if (!states.get().isEmpty()) {
                openWork.put(StringUtils.byteToHexString(ids.get(writer.getId())), states.get());
            }
        }
        return true;
    }

    /** A name that another operator has too stays watched. The job then never rests. */
    private void readCommitters(StreamGraph graph, Set<StreamNode> writers) {
        Set<StreamNode> after = new HashSet<>();
        writers.forEach(writer -> addFollowers(graph, writer, after));
        after.forEach(node -> committers.add(nameInMetrics(node)));
        graph.getStreamNodes().stream()
                .filter(node -> !after.contains(node))
                .forEach(node -> committers.remove(nameInMetrics(node)));
    }

    private static void addFollowers(StreamGraph graph, StreamNode node, Set<StreamNode> all) {
        node.getOutEdges().stream()
                .map(graph::getTargetVertex)
                .filter(all::add)
                .forEach(next -> addFollowers(graph, next, all));
    }

    private static String nameInMetrics(StreamNode node) {
        String name = node.getOperatorName();
        return name.substring(0, Math.min(name.length(), LONGEST_NAME)).replaceAll("[ .:,]", "_");
    }

    /** Reads no file. A writer that the checkpoint lacks may have open work. */
    boolean hasOpenWork(CompletedCheckpoint checkpoint) {
        Set<String> idle = new HashSet<>();
        checkpoint.getOperatorStates().forEach((id, state) -> {
            List<String> names = openWork.get(id.toHexString());
            if (names != null && !hasEntry(state, names)) {
                idle.add(id.toHexString());
            }
        });
        return idle.size() < openWork.size();
    }

    private static boolean hasEntry(OperatorState state, List<String> names) {
        return state.getStates().stream()
                .flatMap(task -> task.getManagedOperatorState().stream())
                .map(OperatorStateHandle::getStateNameToPartitionOffsets)
                .flatMap(states -> states.entrySet().stream())
                .anyMatch(one -> names.contains(one.getKey()) && one.getValue().getOffsets().length > 0);
    }
}
