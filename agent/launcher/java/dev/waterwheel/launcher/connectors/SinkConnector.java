package dev.waterwheel.launcher.connectors;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/**
 * The questions about a sink. The node of one that commits is the writer, or the last operator that {@link #isPartOfTable}. Empty
 * and false both mean "not known".
 */
public interface SinkConnector extends Connector {
    /** Which data is this? */
    default Optional<Sinks.Output> identifyOutput(StreamGraph graph, StreamNode node) {
        return Optional.empty();
    }

    /** Which table is this the end of? It is asked of each sink: a lake commits in operators before one that discards. */
    default Optional<String> nameTable(StreamGraph graph, StreamNode end) {
        return Optional.empty();
    }

    /** What does it use alone? The answer is the prefix of its transactions, with a way to end those that earlier terms left. */
    default Optional<Transactions> findTransactions(Object sink) {
        return Optional.empty();
    }

    /** What does a failover repeat or lose? The answer has each flink.Limit, and none only if a test has shown the sink exact. */
    default Optional<List<String>> judgeFailover(StreamGraph graph, StreamNode node) {
        return Optional.empty();
    }

    /**
     * Can it do without checkpoints while it gets no row? Takes its writer. The answer names the states of that operator which have
     * an entry for as long as it cannot, such as those of open files.
     */
    default Optional<List<String>> nameOpenWork(StreamNode writer) {
        return Optional.empty();
    }

    /** Does it commit rightly after a start from an older state? The connector wraps its committers in the graph for that. */
    default void guardCommits(StreamGraph graph, Configuration config, String checkpoints, ClassLoader classes) {}

    /**
     * Does a failure prove the row that the sink was just given? Takes the calls from its operator down to the failure. A sink that
     * sends in batches or in the background also fails for earlier rows.
     */
    default boolean provesRow(List<StackTraceElement> calls) {
        return false;
    }

    /** Does its operator repeat the last commit if it gets another id? */
    default boolean commitsById(Object operator) {
        return false;
    }

    /** Does an exported snapshot prove which commits were done? The connector adds its records to the copy. */
    default void exportCommits(Path snapshot, Path copy) throws IOException {}

    /** Can plain Flink start without repeating a commit? The connector takes those that were done out of the metadata in memory. */
    default void dropDoneCommits(CheckpointMetadata metadata, String snapshot) throws IOException {}
}
