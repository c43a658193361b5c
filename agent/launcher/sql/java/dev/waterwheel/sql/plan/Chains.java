package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.GraphMembers.MAX_PARALLELISM;
import static dev.waterwheel.internals.GraphMembers.SET_MAX_PARALLELISM;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;
import org.apache.flink.streaming.api.operators.ChainingStrategy;

/**
 * Fits the chains of operators to their state. Flink saves the max parallelism of the whole chain with each operator's state, and
 * restores only into the same one. But another parallelism, or another statement, chains the operators differently.
 */
public final class Chains {
    private Chains() {}

    /** Takes the max parallelism of the state of each operator that has some, by the ids of the graph's nodes. */
    public static void fit(StreamGraph graph, Map<Integer, Integer> saved) {
        Map<StreamNode, StreamNode> heads = new HashMap<>();
        Map<StreamNode, Integer> ofChain = new HashMap<>();
        List<StreamNode> nodes = new ArrayList<>(graph.getStreamNodes());
        nodes.sort(Comparator.comparing(StreamNode::getId));
        for (StreamNode node : nodes) {
            StreamNode head = node;
            if (node.getInEdges().size() == 1 && StreamingJobGraphGenerator.isChainable(node.getInEdges().get(0), graph)) {
                head = heads.getOrDefault(graph.getSourceVertex(node.getInEdges().get(0)), node);
            }
            Integer max = saved.get(node.getId());
            if (max != null && !ofChain.getOrDefault(head, max).equals(max)) {
                node.getOperatorFactory().setChainingStrategy(ChainingStrategy.HEAD);
                head = node;
            }
            // An operator that runs alone, such as a committer, has 1. Other values are the user's, and stay.
            if (max != null && ofChain.putIfAbsent(head, max) == null && MAX_PARALLELISM.<Integer>get(head) == 1) {
                SET_MAX_PARALLELISM.call(head, max);
            }
            heads.put(node, head);
        }
    }

    /** The operators that make the watermarks of a source; null: one of them runs in another task. */
    public static List<StreamNode> assignersOf(StreamNode node, StreamGraph graph) {
        List<StreamNode> all = new ArrayList<>();
        for (StreamEdge edge : node.getOutEdges()) {
            StreamNode next = graph.getTargetVertex(edge);
            if (next.getInEdges().size() > 1) {
                continue;
            }
            boolean assigns =
                    next.getOperatorFactory().getClass().getSimpleName().equals("WatermarkAssignerOperatorFactory");
            List<StreamNode> behind = assigns ? List.of(next) : assignersOf(next, graph);
            if (behind == null || !behind.isEmpty() && !StreamingJobGraphGenerator.isChainable(edge, graph)) {
                return null;
            }
            all.addAll(behind);
        }
        return all;
    }
}
