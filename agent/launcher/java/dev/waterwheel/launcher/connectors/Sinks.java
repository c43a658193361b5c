package dev.waterwheel.launcher.connectors;

import static dev.waterwheel.internals.ConnectorMembers.DELIVERY_GUARANTEE;
import static dev.waterwheel.internals.ConnectorMembers.PRODUCER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.SEMANTIC;
import static dev.waterwheel.internals.ConnectorMembers.TRANSACTION_NAMING;
import static dev.waterwheel.internals.ConnectorMembers.TRANSACTION_PREFIX;
import static dev.waterwheel.internals.ConnectorMembers.WRAPPED_SINK;

import dev.waterwheel.internals.DeclaredField;
import dev.waterwheel.internals.Misfit;
import dev.waterwheel.launcher.connectors.files.FileSinks;
import dev.waterwheel.launcher.fence.FenceSetup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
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
    private static final String KAFKA_SINK = "org.apache.flink.connector.kafka.sink.KafkaSink";

    private final StreamGraph graph;
    private final FenceSetup setup;
    private final List<Properties> kafkaClients = new ArrayList<>();
    private final Map<StreamNode, String> destinations = new HashMap<>();
    private boolean anyCommits;

    private Sinks(StreamGraph graph, FenceSetup setup) {
        this.graph = graph;
        this.setup = setup;
    }

    /** Adds the sinks to a setup. The result are the client settings of the Kafka sinks with transactions. */
    public static List<Properties> read(StreamGraph graph, FenceSetup setup) {
        Sinks sinks = new Sinks(graph, setup);
        graph.getStreamNodes().forEach(sinks::judgeNode);
        return sinks.kafkaClients;
    }

    /** False if each sink is known to show its rows without a checkpoint. */
    public static boolean mayWaitForCheckpoints(StreamGraph graph) {
        Sinks sinks = new Sinks(graph, new FenceSetup());
        graph.getStreamNodes().forEach(sinks::judgeNode);
        return sinks.anyCommits || sinks.setup.limits.contains(UNKNOWN);
    }

    /** The writers of the sinks that commit, with all that decides where a restored commit goes. */
    public static Map<StreamNode, String> destinations(StreamGraph graph) {
        Sinks sinks = new Sinks(graph, new FenceSetup());
        graph.getStreamNodes().forEach(sinks::judgeNode);
        return sinks.destinations;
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
        if (isSink && code.getClass().getSimpleName().equals("DiscardingSink")) {
            inputsOf(graph, node).forEach(input -> judgeLastOperator(input, node));
        } else if (isSink) {
            judgeSink(node, code);
        } else if (node.getOutEdges().isEmpty()) {
            judgeLastOperator(node, node);
        } else if (isFunction(node) && code instanceof CheckpointListener) {
            addLimit(UNKNOWN, nameOf(node)); // it can commit
        }
    }

    /** SQL's files and the lake formats commit in operators of their own, and end with a sink that discards. */
    private void judgeLastOperator(StreamNode last, StreamNode end) {
        if (FileSinks.isPartOfTable(last)) {
            anyCommits = true;
            StreamNode writer = FileSinks.writerOfTable(graph, last);
            String name = writer == null ? nameOf(last) : FileSinks.nameOfTable(writer);
            destinations.put(writer == null ? last : writer, writer == null ? "" : FileSinks.directoryOfTable(writer));
            FileSinks.limitsOfTable(graph, writer, last).forEach(limit -> addLimit(limit, name));
        } else if (!last.getInEdges().isEmpty() && !isBlackhole(last, end)) {
            addLimit(UNKNOWN, nameOf(last));
        }
    }

    private static boolean isBlackhole(StreamNode last, StreamNode end) {
        boolean planned = codeOf(last).getClass().getName().startsWith("org.apache.flink.table.");
        boolean namedAsTable = end.getOperatorName().matches(".*\\[[0-9]+]: Writer");
        return planned || namedAsTable;
    }

    private void judgeSink(StreamNode node, Object outer) {
        Object wrapped = WRAPPED_SINK.ofAny(outer); // upsert-kafka with a buffer
        Object sink = wrapped instanceof Sink ? wrapped : outer;
        String name = nameOf(node);
        if (!commits(sink)) {
            if (setup.repeating.size() < MOST_NAMES) {
                setup.repeating.add(name);
            }
            return;
        }
        anyCommits = true;
        noteKafkaPrefix(sink);
        destinations.put(node, destinationOf(sink));
        if (FileSinks.isFileSink(sink)) {
            FileSinks.limitsOf(sink).forEach(limit -> addLimit(limit, name));
        } else if (!outer.getClass().getName().equals(KAFKA_SINK)) {
            addLimit(UNKNOWN, name);
        }
    }

    /** The state of a file sink has the whole path of each file. */
    private static String destinationOf(Object sink) {
        Object client = PRODUCER_SETTINGS.ofAny(sink);
        Object brokers = client instanceof Properties ? ((Properties) client).get("bootstrap.servers") : "";
        return sink.getClass().getName() + " " + brokers + " " + TRANSACTION_PREFIX.ofAny(sink);
    }

    private void noteKafkaPrefix(Object sink) {
        Object prefix = TRANSACTION_PREFIX.ofAny(sink);
        Object client = PRODUCER_SETTINGS.ofAny(sink);
        if (prefix instanceof String && client instanceof Properties) {
            setup.prefixes.add((String) prefix);
            kafkaClients.add((Properties) client);
            boolean pooled =
                    String.valueOf(TRANSACTION_NAMING.<Object>ofAny(sink)).equals("POOLING");
            setup.pooled |= pooled;
            if (!hasTerm((String) prefix, setup.term(), pooled)) {
                addOnce(setup.limits, "KafkaPrefix");
            }
        }
    }

    private void addLimit(String limit, String sink) {
        addOnce(setup.limits, limit);
        if (setup.sinks.size() < MOST_NAMES) {
            addOnce(setup.sinks, Map.of("name", sink, "limit", limit));
        }
    }

    private static <T> void addOnce(List<T> list, T item) {
        if (!list.contains(item)) {
            list.add(item);
        }
    }

    /**
     * A number behind a letter, as in clicks-v1, is more likely a version. With POOLING, Flink aborts each transaction whose id
     * begins with the prefix: that of term 1 must not begin that of term 12.
     */
    private static boolean hasTerm(String prefix, int term, boolean pooled) {
        return prefix.matches("(.*[^0-9A-Za-z])?(t|term)?" + term + (pooled ? "[^0-9].*" : "([^0-9].*)?"));
    }

    private static boolean commits(Object sink) {
        for (DeclaredField field : List.of(DELIVERY_GUARANTEE, SEMANTIC)) {
            Object promise = field.ofAny(sink);
            if (promise instanceof Enum && !((Enum<?>) promise).name().equals("EXACTLY_ONCE")) {
                return false;
            }
        }
        return sink instanceof SupportsCommitter || sink instanceof CheckpointListener;
    }

    private static String nameOf(StreamNode node) {
        return node.getOperatorName().replaceFirst("^Sink: ", "").replaceFirst("(\\[[0-9]+])?(: Writer)?$", "");
    }

    public static List<StreamNode> inputsOf(StreamGraph graph, StreamNode node) {
        return node.getInEdges().stream().map(graph::getSourceVertex).collect(Collectors.toList());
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
