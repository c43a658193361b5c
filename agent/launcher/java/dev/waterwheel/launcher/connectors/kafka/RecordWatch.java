package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.DESERIALIZE;
import static dev.waterwheel.internals.ConnectorMembers.RECORD_FORMAT;
import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.RECORD_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.RECORD_TOPIC;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.RecordFailed;
import dev.waterwheel.launcher.connectors.RecordSteps;
import dev.waterwheel.launcher.connectors.SourceNames;
import dev.waterwheel.launcher.jars.Jars;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.LoggerFactory;

/**
 * Stands before the deserializer of a Kafka source, which also calls each operator up to the first shuffle. It names the record
 * that is proven to fail. The first attempt of a task gets the bare deserializer.
 */
final class RecordWatch implements InvocationHandler, Serializable {
    private static final long serialVersionUID = 1;

    @SuppressWarnings("serial") // each deserializer is serializable
    private final Object format;

    /** See {@link SourceNames#prefixOf}. */
    private final String prefix;

    private final RecordSteps steps;
    private final boolean restartsTasks;

    /** Java calls this on a proxy that it has read. */
    public interface Resolving {
        Object readResolve();
    }

    private RecordWatch(Object format, String prefix, RecordSteps steps, boolean restartsTasks) {
        this.format = format;
        this.prefix = prefix;
        this.steps = steps;
        this.restartsTasks = restartsTasks;
    }

    static void attach(StreamGraph graph, Configuration config, ClassLoader classes) {
        boolean restartsTasks = !config.getString("restart-strategy.type", "").matches("(?i)none|off|disable");
        try {
            RecordSteps steps = new RecordSteps(graph);
            for (StreamNode node : graph.getStreamNodes()) {
                List<Object> found = node.getInEdges().isEmpty()
                        ? Fields.find(node.getOperatorFactory(), KafkaConnector::isSource)
                        : List.of();
                if (!found.isEmpty()) {
                    Object kafka = found.get(0);
                    Jars.addLauncher(config);
                    RecordWatch watch = new RecordWatch(
                            RECORD_FORMAT.get(kafka), SourceNames.prefixOf(graph, node), steps, restartsTasks);
                    Class<?>[] types = {DESERIALIZE.ownerIn(classes), Resolving.class};
                    RECORD_FORMAT.set(kafka, Proxy.newProxyInstance(classes, types, watch));
                }
            }
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(RecordWatch.class).warn("A record that stops this job will not be named", e);
        }
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
        if (method.getDeclaringClass() == Resolving.class) {
            boolean isFirstAttempt = Thread.currentThread().getName().endsWith(")#0");
            return isFirstAttempt && restartsTasks ? format : proxy;
        }
        boolean readsARecord = method.getName().equals(DESERIALIZE.name);
        try {
            return method.invoke(format, args);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getCause();
            throw readsARecord && cause instanceof Exception ? blame(args[0], cause) : cause;
        }
    }

    /** Returns the failure as it is, unless it is proven to be about the record. */
    private Throwable blame(Object record, Throwable failure) {
        return steps.prove(failure, RecordWatch.class)
                .<Throwable>map(
                        proof -> new RecordFailed(placeOf(record), steps.findLines(failure), proof.toString(), failure))
                .orElse(failure);
    }

    private String placeOf(Object record) {
        return prefix + RECORD_TOPIC.call(record) + ":" + RECORD_PARTITION.call(record) + ":"
                + RECORD_OFFSET.call(record);
    }
}
