package dev.waterwheel.launcher;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractUdfStreamOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.runtime.operators.sink.SinkWriterOperatorFactory;

/** Tells the sinks of a job that commit with its checkpoints from those that write at once. */
final class Sinks {
    private static final int MOST_NAMES = 10;

    private Sinks() {}

    /** Adds the sinks to a setup. The result are the client settings of the Kafka sinks with transactions. */
    static List<Properties> read(StreamGraph graph, FenceSetup setup) throws ReflectiveOperationException {
        List<Properties> clients = new ArrayList<>();
        for (StreamNode node : graph.getStreamNodes()) {
            Object sink = sinkOf(node, graph.getSinkIDs().contains(node.getId()));
            // File and lake sinks commit in operators of their own, and end with a sink that discards.
            if (sink == null || sink.getClass().getSimpleName().equals("DiscardingSink")) {
                continue;
            }
            Object prefix = value(sink, "transactionalIdPrefix");
            if (!commits(sink)) {
                if (setup.repeating.size() < MOST_NAMES) {
                    setup.repeating.add(node.getOperatorName().replaceFirst("^Sink: ", "").replaceFirst("(\\[[0-9]+])?(: Writer)?$", ""));
                }
            } else if (prefix instanceof String && value(sink, "kafkaProducerConfig") instanceof Properties) {
                setup.prefixes.add((String) prefix);
                clients.add((Properties) value(sink, "kafkaProducerConfig"));
                boolean pooled = String.valueOf(value(sink, "transactionNamingStrategy")).equals("POOLING");
                setup.pooled |= pooled;
                if (!hasTerm((String) prefix, setup.term(), pooled) && !setup.limits.contains("KafkaPrefix")) {
                    setup.limits.add("KafkaPrefix");
                }
            }
        }
        return clients;
    }

    /**
     * A number behind a letter, as in clicks-v1, is more likely a version. With POOLING, Flink aborts each transaction whose id
     * begins with the prefix: that of term 1 must not begin that of term 12.
     */
    private static boolean hasTerm(String prefix, int term, boolean pooled) {
        return prefix.matches("(.*[^0-9A-Za-z])?(t|term)?" + term + (pooled ? "[^0-9].*" : "([^0-9].*)?"));
    }

    /** Null: the node is no sink. */
    private static Object sinkOf(StreamNode node, boolean legacy) throws ReflectiveOperationException {
        Object factory = node.getOperatorFactory();
        if (factory instanceof SinkWriterOperatorFactory) {
            Object sink = ((SinkWriterOperatorFactory<?, ?>) factory).getSink();
            Object wrapped = value(sink, "wrappedSink"); // upsert-kafka with a buffer
            return wrapped instanceof Sink ? wrapped : sink;
        }
        Object operator = legacy && factory instanceof SimpleOperatorFactory ? ((SimpleOperatorFactory<?>) factory).getOperator() : null;
        return operator instanceof AbstractUdfStreamOperator ? ((AbstractUdfStreamOperator<?, ?>) operator).getUserFunction() : operator;
    }

    private static boolean commits(Object sink) throws ReflectiveOperationException {
        for (String name : List.of("deliveryGuarantee", "semantic")) {
            Object promise = value(sink, name);
            if (promise instanceof Enum && !((Enum<?>) promise).name().equals("EXACTLY_ONCE")) {
                return false;
            }
        }
        return sink instanceof SupportsCommitter || sink instanceof CheckpointListener;
    }

    /** Null: the object has no such field. */
    private static Object value(Object of, String name) throws ReflectiveOperationException {
        for (Class<?> type = of.getClass(); type != null && !type.getName().startsWith("java."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (field.getName().equals(name) && !Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    return field.get(of);
                }
            }
        }
        return null;
    }
}
