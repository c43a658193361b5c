package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.GraphMembers.MAX_PARALLELISM;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.jobgraph.JobType;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;
import org.apache.flink.streaming.api.operators.ChainingStrategy;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/**
 * Sets the max parallelism of the tasks for which the user sets none. A job that starts without state gets the number that the
 * agent names. After that its snapshots are the only record: Flink refuses a snapshot with another number than the one that is
 * set, and takes the snapshot's if none is.
 */
public final class KeyGroups {
    /** The name of a {@link #mismatch} in the answer of a check, which follows flink/testdata/stop.json. */
    static final String MISMATCH = "keyGroups";

    private static final String WANTED = "waterwheel.key-groups";

    /** Those of flink.Spec.KeyGroups. A snapshot with one of them passes it on to operators that an edit adds. */
    private static final List<Integer> OURS = List.of(720, 5040);

    private KeyGroups() {}

    /** A failure leaves the choice to Flink, which keeps the number of all state. */
    public static void choose(StreamGraph graph, Configuration config, ClassLoader classes) {
        SavepointRestoreSettings start = SavepointRestoreSettings.fromConfiguration(config);
        try {
            if (start.restoreSavepoint()) {
                continueFrom(graph, State.maxParallelisms(start.getRestorePath(), classes));
            } else {
                set(graph, Integer.parseInt(config.getString(WANTED, "0")), Map.of());
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(KeyGroups.class).warn("Flink chooses the key groups of new operators", e);
        }
    }

    /** Takes the max parallelism in a snapshot, by the ids of operators. */
    static void continueFrom(StreamGraph graph, Map<String, Integer> saved) {
        set(graph, OURS.stream().filter(saved::containsValue).findFirst().orElse(0), saved);
        widenLoneTasks(graph, saved::get);
    }

    /**
     * An operator that runs alone, such as a lake's committer, has a max parallelism of 1. In a job with one task for each operator
     * it is chained, and its state gets the number of that task. With more tasks it is no longer chained, and Flink would refuse that
     * state. So it keeps the saved number, and still runs alone.
     */
    private static void widenLoneTasks(StreamGraph graph, Function<String, Integer> saved) {
        boolean hasLoneOperator = graph.getStreamNodes().stream().anyMatch(KeyGroups::runsAlone);
        if (!hasLoneOperator || !graph.isChainingOfOperatorsWithDifferentMaxParallelismEnabled()) {
            return;
        }
        Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
        chains(graph).forEach((head, chain) -> {
            List<Integer> numbers = chain.stream()
                    .flatMap(node -> idsOf(node, ids.get(node.getId())))
                    .map(saved)
                    .filter(Objects::nonNull)
                    .distinct()
                    .collect(Collectors.toList());
            if (runsAlone(head) && numbers.size() == 1) {
                graph.setMaxParallelism(head.getId(), numbers.get(0));
            }
        });
    }

    static boolean isInLoneTask(StreamNode node, StreamGraph graph) {
        return node.getParallelism() == 1 && runsAlone(headOf(node, graph));
    }

    private static boolean runsAlone(StreamNode node) {
        return maxOf(node) == 1 && node.getParallelism() == 1;
    }

    static void set(StreamGraph graph, int groups, Map<String, Integer> saved) {
        // Where the max parallelism decides what is chained, it also decides the ids of operators.
        boolean keepsChains = graph.isChainingOfOperatorsWithDifferentMaxParallelismEnabled();
        if (groups == 0 || graph.getJobType() != JobType.STREAMING || !keepsChains) {
            return;
        }
        if (graph.getStreamNodes().stream().anyMatch(KeyGroups::chainsSources)
                && !saved.values().stream().allMatch(max -> max == groups)) {
            return;
        }
        Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
        chains(graph).forEach((head, chain) -> {
            // 1 is what an operator has that runs alone. That matters only if it is the first of its task.
            boolean isUnset = maxOf(head) <= 0 && chain.stream().allMatch(node -> maxOf(node) <= 1);
            boolean fitsState = chain.stream()
                    .flatMap(node -> idsOf(node, ids.get(node.getId())))
                    .allMatch(id -> saved.getOrDefault(id, groups) == groups);
            if (isUnset && fitsState && head.getParallelism() <= groups) {
                graph.setMaxParallelism(head.getId(), groups);
            }
        });
    }

    /**
     * The numbers of a task into which Flink would not restore its state; empty: none is known. Takes the states by the ids under
     * which they are restored.
     */
    static Map<String, Integer> mismatch(StreamGraph graph, Map<String, OperatorState> restored) {
        if (graph.getJobType() != JobType.STREAMING
                || graph.getStreamNodes().stream().anyMatch(KeyGroups::chainsSources)) {
            return Map.of();
        }
        widenLoneTasks(graph, id -> restored.containsKey(id) ? restored.get(id).getMaxParallelism() : null);
        Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
        for (StreamNode node : graph.getStreamNodes()) {
            StreamNode head = headOf(node, graph);
            Optional<OperatorState> unfit = idsOf(node, ids.get(node.getId()))
                    .map(restored::get)
                    .filter(state -> state != null && !fits(head, state))
                    .findFirst();
            if (unfit.isPresent()) {
                return Map.of(
                        "saved", unfit.get().getMaxParallelism(),
                        "max", Math.max(maxOf(head), 0),
                        "parallelism", head.getParallelism());
            }
        }
        return Map.of();
    }

    /** Adds the mismatch to the answer of the SQL runner, which has given its operators the ids of their states. */
    public static String withMismatch(StreamGraph graph, String snapshot, ClassLoader classes) {
        try {
            Map<String, OperatorState> states = new HashMap<>();
            for (OperatorState state : State.read(snapshot, classes).getOperatorStates()) {
                states.put(state.getOperatorID().toHexString(), state);
            }
            ObjectNode answer = (ObjectNode) Answer.JSON.readTree(graph.getJobName());
            return Answer.JSON.writeValueAsString(answer.putPOJO(MISMATCH, mismatch(graph, states)));
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger(KeyGroups.class).warn("The key groups of {} were not compared", snapshot, e);
            return graph.getJobName();
        }
    }

    /** Flink compares a max parallelism that is set also with that of an operator without state. */
    private static boolean fits(StreamNode head, OperatorState state) {
        boolean hasGroupForEachTask = head.getParallelism() <= state.getMaxParallelism();
        if (maxOf(head) > 0) {
            return maxOf(head) == state.getMaxParallelism() && hasGroupForEachTask;
        }
        return hasGroupForEachTask || state.getStates().stream().noneMatch(OperatorSubtaskState::hasState);
    }

    private static int maxOf(StreamNode node) {
        return MAX_PARALLELISM.get(node);
    }

    /** Such an operator has the state of its sources in its own task, which {@link #chains} does not show. */
    private static boolean chainsSources(StreamNode node) {
        return node.getOperatorFactory() != null
                && node.getOperatorFactory().getChainingStrategy() == ChainingStrategy.HEAD_WITH_SOURCES;
    }

    private static Stream<String> idsOf(StreamNode node, byte[] generated) {
        String own = Objects.toString(node.getUserHash(), "").toLowerCase(Locale.ROOT);
        return Stream.of(StringUtils.byteToHexString(generated), own);
    }

    /** The operators of each task by the first of them, whose max parallelism counts for all. */
    private static Map<StreamNode, List<StreamNode>> chains(StreamGraph graph) {
        Map<StreamNode, List<StreamNode>> chains = new HashMap<>();
        for (StreamNode node : graph.getStreamNodes()) {
            chains.computeIfAbsent(headOf(node, graph), head -> new ArrayList<>())
                    .add(node);
        }
        return chains;
    }

    private static StreamNode headOf(StreamNode node, StreamGraph graph) {
        if (node.getInEdges().size() == 1
                && StreamingJobGraphGenerator.isChainable(node.getInEdges().get(0), graph)) {
            return headOf(graph.getSourceVertex(node.getInEdges().get(0)), graph);
        }
        return node;
    }
}
