package dev.waterwheel.launcher.connectors.cdc;

import dev.waterwheel.launcher.connectors.Sinks;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/** The sinks without transactions that get the rows of one source. They keep what a failed attempt has written. */
final class RepeatingSinks {
    final Set<String> names = new TreeSet<>();

    /** Whether a join, a total or another step with state comes before one. It may not pass a deletion on that it has no state for. */
    boolean followState;

    private final StreamGraph graph;
    private final Set<StreamNode> ends;
    private final Set<List<Object>> visited = new HashSet<>();

    RepeatingSinks(StreamGraph graph, StreamNode source) {
        this.graph = graph;
        ends = new Sinks(graph, 0).repeatingNodes;
        visit(source, false);
    }

    private void visit(StreamNode node, boolean isAfterState) {
        if (!visited.add(List.of(node.getId(), isAfterState))) {
            return;
        }
        if (ends.contains(node)) {
            names.add(Sinks.nameOf(node));
            followState |= isAfterState;
        }
        for (StreamEdge edge : node.getOutEdges()) {
            boolean joinsInputs = edge.getTypeNumber() > 0;
            visit(graph.getTargetVertex(edge), isAfterState || joinsInputs || node.getStateKeySerializer() != null);
        }
    }
}
