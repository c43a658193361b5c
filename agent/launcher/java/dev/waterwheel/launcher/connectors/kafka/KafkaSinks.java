package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.GraphMembers.COMMITTED_SINK;

import dev.waterwheel.launcher.jars.Jars;
import java.io.Serializable;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.connector.sink2.SupportsPostCommitTopology;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.runtime.operators.sink.CommitterOperatorFactory;
import org.slf4j.LoggerFactory;

/** Puts {@link KafkaCommits} around the committer of each Kafka sink. Operators, their ids and their state stay the same. */
final class KafkaSinks implements InvocationHandler, Serializable {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // each sink is serializable
    private final Object sink;

    private final CommitRecord record;

    private KafkaSinks(Object sink, CommitRecord record) {
        this.sink = sink;
        this.record = record;
    }

    /** A job with such a sink takes this jar to its TaskManagers. Other jobs are not touched. */
    static void wrap(StreamGraph graph, Configuration config, String checkpoints) {
        try {
            CommitRecord record = new CommitRecord(checkpoints, SavepointRestoreSettings.fromConfiguration(config).getRestorePath());
            for (StreamNode node : graph.getStreamNodes()) {
                Object factory = node.getOperatorFactory();
                Object sink = factory instanceof CommitterOperatorFactory ? COMMITTED_SINK.get(factory) : null;
                if (sink != null && sink.getClass().getName().toLowerCase(Locale.ROOT).contains("kafka")) {
                    Jars.addLauncher(config);
                    Class<?>[] types = Stream.of(SupportsCommitter.class, SupportsPostCommitTopology.class)
                            .filter(type -> type.isInstance(sink)).toArray(Class<?>[]::new);
                    COMMITTED_SINK.set(factory, Proxy.newProxyInstance(KafkaSinks.class.getClassLoader(), types, new KafkaSinks(sink, record)));
                }
            }
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(KafkaSinks.class).warn("Failed commits of Kafka sinks will not be checked at the broker", e);
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the committables only pass through
    public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
        try {
            Object result = method.invoke(sink, args);
            boolean kafka = result instanceof Committer && result.getClass().getName().endsWith(".KafkaCommitter");
            if (!kafka) {
                return result;
            }
            return new KafkaCommits<>((Committer<Object>) result, () -> (Committer<Object>) method.invoke(sink, args), record, operatorOf(args[0]));
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Takes the argument of createCommitter, which has the id of the operator only among the variables of its metrics. */
    private static String operatorOf(Object context) {
        return ((CommitterInitContext) context).metricGroup().getAllVariables().getOrDefault("<operator_id>", "");
    }
}
