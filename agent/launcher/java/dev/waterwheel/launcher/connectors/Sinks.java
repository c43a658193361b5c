package dev.waterwheel.launcher.connectors;

import static dev.waterwheel.internals.ConnectorMembers.DELIVERY_GUARANTEE;
import static dev.waterwheel.internals.ConnectorMembers.SEMANTIC;
import static dev.waterwheel.internals.ConnectorMembers.WRAPPED_SINK;
import static dev.waterwheel.launcher.connectors.Connectors.SINKS;
import static dev.waterwheel.launcher.connectors.Connectors.ask;

import dev.waterwheel.internals.DeclaredField;
import dev.waterwheel.internals.Misfit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractUdfStreamOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.runtime.operators.sink.CommitterOperatorFactory;
import org.apache.flink.streaming.runtime.operators.sink.SinkWriterOperatorFactory;

/** Judges what the sinks of a job do in a failover. A sink gets no limit only if a test has shown it exact behind the fence. */
public final class Sinks {
    /** As flink.Limit. */
    public static final String UNKNOWN = "UnknownSink";

    private static final int MOST_NAMES = 10;

    /** What the gates cannot prevent, as flink.Limit. */
    public final List<String> limits = new ArrayList<>();

    /** The sinks that cause some of the limits, as flink.SinkLimit. */
    public final List<Map<String, String>> limited = new ArrayList<>();

    /** The names of the sinks without transactions. */
    public final List<String> repeating = new ArrayList<>();

    public final Set<StreamNode> repeatingNodes = new HashSet<>();

    /** The names of all sinks but those that discard. */
    public final List<String> names = new ArrayList<>();

    public final List<Transactions> transactions = new ArrayList<>();

    /** By the writer of each sink that commits: all that decides where a restored commit goes. */
    public final Map<StreamNode, String> destinations = new HashMap<>();

    private final StreamGraph graph;
    private final int term;

    /** What one sink commits to. */
    public static final class Output {
        private final StreamNode writer;
        private final String name;
        private final String destination;

        /** The destination is compared with that of a run of another release, so its spelling must never change. */
        public Output(StreamNode writer, String name, String destination) {
            this.writer = writer;
            this.name = name;
            this.destination = destination;
        }

        public static Output ofSink(StreamNode node, Object server, Object target) {
            return new Output(node, nameOf(node), sinkOf(node).getClass().getName() + " " + server + " " + target);
        }
    }

    /** Takes the term in which the job runs. */
    public Sinks(StreamGraph graph, int term) {
        this.graph = graph;
        this.term = term;
        graph.getStreamNodes().forEach(this::judgeNode);
    }

    /** False if each sink is known to show its rows without a checkpoint. */
    public static boolean mayWaitForCheckpoints(StreamGraph graph) {
        Sinks sinks = new Sinks(graph, 0);
        return !sinks.destinations.isEmpty() || sinks.limits.contains(UNKNOWN);
    }

    public List<String> prefixes() {
        return transactions.stream().map(Transactions::prefix).collect(Collectors.toList());
    }

    private void judgeNode(StreamNode node) {
        try {
            judgeCode(node);
        } catch (Misfit | LinkageError e) {
            addLimit(UNKNOWN, nameOf(node));
        }
    }

    private void judgeCode(StreamNode node) {
        Object code = codeOf(node);
        boolean isSink = node.getOperatorFactory() instanceof SinkWriterOperatorFactory
                || graph.getSinkIDs().contains(node.getId());
        if (node.getInEdges().isEmpty() || node.getOperatorFactory() instanceof CommitterOperatorFactory) {
            return; // a source, or a part of a sink that is judged by its writer
        }
        Optional<String> table = isSink ? ask(SINKS, connector -> connector.nameTable(graph, node)) : Optional.empty();
        if (table.isPresent()) {
            addLimit(UNKNOWN, table.get());
        } else if (isSink && code.getClass().getSimpleName().equals("DiscardingSink")) {
            inputsOf(graph, node).forEach(input -> judgeLastOperator(input, node));
        } else if (isSink) {
            judgeSink(node);
        } else if (node.getOutEdges().isEmpty()) {
            judgeLastOperator(node, node);
        } else if (isFunction(node) && code instanceof CheckpointListener) {
            addLimit(UNKNOWN, nameOf(node)); // it can commit
        }
    }

    /** SQL's files and the lake formats commit in operators of their own, and end with a sink that discards. */
    private void judgeLastOperator(StreamNode last, StreamNode end) {
        if (Connectors.isPartOfTable(codeOf(last))) {
            judgeCommits(last);
        } else if (!last.getInEdges().isEmpty() && !isBlackhole(last, end)) {
            addLimit(UNKNOWN, nameOf(last));
        }
    }

    private static boolean isBlackhole(StreamNode last, StreamNode end) {
        boolean planned = codeOf(last).getClass().getName().startsWith("org.apache.flink.table.");
        boolean namedAsTable = end.getOperatorName().matches(".*\\[[0-9]+]: Writer");
        return planned || namedAsTable;
    }

    private void judgeSink(StreamNode node) {
        if (commits(sinkOf(node))) {
            judgeCommits(node);
            return;
        }
        addOnce(names, nameOf(node));
        repeatingNodes.add(node);
        if (repeating.size() < MOST_NAMES) {
            repeating.add(nameOf(node));
        }
    }

    private void judgeCommits(StreamNode node) {
        ask(SINKS, connector -> connector.findTransactions(sinkOf(node))).ifPresent(found -> {
            transactions.add(found);
            found.limitsIn(term).forEach(limit -> addOnce(limits, limit));
        });
        Output output = ask(SINKS, connector -> connector.identifyOutput(graph, node))
                .orElseGet(() -> Output.ofSink(node, "", null));
        destinations.put(output.writer, output.destination);
        addOnce(names, output.name);
        ask(SINKS, connector -> connector.judgeFailover(graph, node))
                .orElse(List.of(UNKNOWN))
                .forEach(limit -> addLimit(limit, output.name));
    }

    private void addLimit(String limit, String sink) {
        addOnce(limits, limit);
        addOnce(names, sink);
        if (limited.size() < MOST_NAMES) {
            addOnce(limited, Map.of("name", sink, "limit", limit));
        }
    }

    private static <T> void addOnce(List<T> list, T item) {
        if (!list.contains(item)) {
            list.add(item);
        }
    }

    /** Several connectors name their guarantee in the same way. */
    private static boolean commits(Object sink) {
        for (DeclaredField field : List.of(DELIVERY_GUARANTEE, SEMANTIC)) {
            Object promise = field.ofAny(sink);
            if (promise instanceof Enum && !((Enum<?>) promise).name().equals("EXACTLY_ONCE")) {
                return false;
            }
        }
        return sink instanceof SupportsCommitter || sink instanceof CheckpointListener;
    }

    public static String nameOf(StreamNode node) {
        return node.getOperatorName().replaceFirst("^Sink: ", "").replaceFirst("(\\[[0-9]+])?(: Writer)?$", "");
    }

    public static List<StreamNode> inputsOf(StreamGraph graph, StreamNode node) {
        return node.getInEdges().stream().map(graph::getSourceVertex).collect(Collectors.toList());
    }

    /** The {@link #codeOf} a node, or the sink that it puts a buffer around. */
    public static Object sinkOf(StreamNode node) {
        Object wrapped = WRAPPED_SINK.ofAny(codeOf(node));
        return wrapped instanceof Sink ? wrapped : codeOf(node);
    }

    /** What a node runs: its sink, function or operator, or else the factory of its operator. */
    public static Object codeOf(StreamNode node) {
        Object factory = node.getOperatorFactory();
        if (factory instanceof SinkWriterOperatorFactory) {
            return ((SinkWriterOperatorFactory<?, ?>) factory).getSink();
        }
        if (isFunction(node)) {
            return ((AbstractUdfStreamOperator<?, ?>) node.getOperator()).getUserFunction();
        }
        return factory instanceof SimpleOperatorFactory
                ? node.getOperator()
                : Objects.requireNonNullElse(factory, node);
    }

    private static boolean isFunction(StreamNode node) {
        return node.getOperatorFactory() instanceof SimpleOperatorFactory
                && node.getOperator() instanceof AbstractUdfStreamOperator;
    }
}
