package dev.waterwheel.launcher.connectors.iceberg;

import static dev.waterwheel.internals.ConnectorMembers.LAST_COMMITTED;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_FACTORY;

import dev.waterwheel.launcher.jars.Jars;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.runtime.tasks.ProcessingTimeServiceAware;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.slf4j.LoggerFactory;

/**
 * Lets Iceberg's sink commit at the first checkpoint after a job went back to an older snapshot.
 *
 * <p>Its committer reads from the table the last checkpoint that the snapshot's job has committed, and skips all up to that
 * number. But the new job counts on from its snapshot, and its checkpoints have other files. So the committer's number is lowered
 * to that of the snapshot, after it has used the table's number to commit what the snapshot had pending.
 *
 * <p>To count on from the highest number instead would stall Kafka's sink, which opens a transaction for each number it skips.
 */
public final class IcebergCommitters<T> extends AbstractStreamOperatorFactory<T> {
    private static final long serialVersionUID = 1L;
    private static final String COMMITTER = "org.apache.iceberg.flink.sink.IcebergFilesCommitter";

    private final StreamOperatorFactory<T> original;

    private IcebergCommitters(StreamOperatorFactory<T> original) {
        this.original = original;
        setChainingStrategy(original.getChainingStrategy());
    }

    /** A job with such a sink takes this jar to its TaskManagers. Operators, their ids and their state stay the same. */
    static void wrap(StreamGraph graph, Configuration config, ClassLoader classes) {
        try {
            for (StreamNode node : graph.getStreamNodes()) {
                StreamOperatorFactory<?> factory = node.getOperatorFactory();
                if (makesCommitter(factory)) {
                    // Fails here, and not in the job.
                    LAST_COMMITTED.requireIn(factory.getStreamOperatorClass(classes));
                    Jars.addLauncher(config);
                    OPERATOR_FACTORY.set(node, new IcebergCommitters<>(factory));
                }
            }
        } catch (RuntimeException e) {
            LoggerFactory.getLogger(IcebergCommitters.class)
                    .warn("After a start from an older snapshot, Iceberg may commit late", e);
        }
    }

    /** Later versions of Iceberg have a factory of their own. */
    private static boolean makesCommitter(StreamOperatorFactory<?> factory) {
        Object maker =
                factory instanceof SimpleOperatorFactory ? ((SimpleOperatorFactory<?>) factory).getOperator() : factory;
        return maker != null
                && List.of(COMMITTER, COMMITTER + "Factory")
                        .contains(maker.getClass().getName());
    }

    @Override
    @SuppressWarnings("rawtypes") // as Flink declares it
    public Class<? extends StreamOperator> getStreamOperatorClass(ClassLoader classes) {
        return original.getStreamOperatorClass(classes);
    }

    @Override
    public <O extends StreamOperator<T>> O createStreamOperator(StreamOperatorParameters<T> parameters) {
        if (original instanceof ProcessingTimeServiceAware) {
            ((ProcessingTimeServiceAware) original).setProcessingTimeService(processingTimeService);
        }
        O committer = original.createStreamOperator(parameters);
        StreamTask<?, ?> task = parameters.getContainingTask();
        // A task reads its mail after its operators have restored their state, and takes checkpoints by later mail.
        task.getEnvironment()
                .getTaskStateManager()
                .getRestoreCheckpointId()
                .ifPresent(restored -> task.getMailboxExecutorFactory()
                        .createExecutor(parameters.getStreamConfig().getChainIndex())
                        .execute(() -> lower(committer, restored), "lower Iceberg's last committed checkpoint"));
        return committer;
    }

    private static void lower(Object committer, long restored) {
        LAST_COMMITTED.set(committer, Math.min(LAST_COMMITTED.<Long>get(committer), restored));
    }
}
