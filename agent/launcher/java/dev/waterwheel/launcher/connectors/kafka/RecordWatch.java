package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.DESERIALIZE;
import static dev.waterwheel.internals.ConnectorMembers.RECORD_FORMAT;
import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.RECORD_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.RECORD_TOPIC;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.RecordFailed;
import dev.waterwheel.launcher.connectors.SourceNames;
import dev.waterwheel.launcher.jars.Jars;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.LoggerFactory;

/**
 * Stands before the deserializer of a Kafka source, which also calls each operator up to the first shuffle. It names the record at
 * which they fail. The first attempt of a task gets the bare deserializer.
 */
final class RecordWatch implements InvocationHandler, Serializable {
    private static final long serialVersionUID = 1;

    /** The runner of SQL gives the lines of the statements that each generated class belongs to, below this key. */
    private static final String LINES_OF_CODE = "waterwheel.lines-of-code.";

    @SuppressWarnings("serial") // each deserializer is serializable
    private final Object format;

    /** See {@link SourceNames#prefixOf}. */
    private final String prefix;

    private final Map<String, String> linesOfCode;
    private final boolean restartsTasks;

    /** Java calls this on a proxy that it has read. */
    public interface Resolving {
        Object readResolve();
    }

    private RecordWatch(Object format, String prefix, Map<String, String> linesOfCode, boolean restartsTasks) {
        this.format = format;
        this.prefix = prefix;
        this.linesOfCode = linesOfCode;
        this.restartsTasks = restartsTasks;
    }

    static void attach(StreamGraph graph, Configuration config, ClassLoader classes) {
        Map<String, String> linesOfCode =
                ConfigurationUtils.getPrefixedKeyValuePairs(LINES_OF_CODE, graph.getJobConfiguration());
        boolean restartsTasks = !config.getString("restart-strategy.type", "").matches("(?i)none|off|disable");
        try {
            for (StreamNode node : graph.getStreamNodes()) {
                List<Object> found = node.getInEdges().isEmpty()
                        ? Fields.find(node.getOperatorFactory(), KafkaConnector::isSource)
                        : List.of();
                if (!found.isEmpty()) {
                    Object kafka = found.get(0);
                    Jars.addLauncher(config);
                    RecordWatch watch = new RecordWatch(
                            RECORD_FORMAT.get(kafka), SourceNames.prefixOf(graph, node), linesOfCode, restartsTasks);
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
            throw readsARecord && cause instanceof Exception
                    ? new RecordFailed(placeOf(args[0]), linesOf(cause), cause)
                    : cause;
        }
    }

    private String placeOf(Object record) {
        return prefix + RECORD_TOPIC.call(record) + ":" + RECORD_PARTITION.call(record) + ":"
                + RECORD_OFFSET.call(record);
    }

    /** Of the innermost generated code that has failed. */
    private String linesOf(Throwable failure) {
        String lines = "";
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Throwable cause = failure; cause != null && seen.add(cause); cause = cause.getCause()) {
            lines = Arrays.stream(cause.getStackTrace())
                    .map(frame -> linesOfCode.get(frame.getClassName()))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(lines);
        }
        return lines;
    }
}
