package dev.waterwheel.launcher.connectors;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** The questions about a source, which is Flink's Source or source function. Empty and false both mean "not known". */
public interface SourceConnector extends Connector {
    /** Which data is this? The answer is a digest of what its positions point into. It is saved, so it must never change. */
    default Optional<String> identifyInput(Object source) {
        return Optional.empty();
    }

    /** Does it only add rows, and never update or delete one? */
    default boolean onlyAppends(Object source) {
        return false;
    }

    /**
     * What does its state go on reading after an edit? Takes the saved state of its coordinator.
     *
     * @throws IOException if that cannot be read. The message names the risk, and follows the word "which".
     */
    default Optional<Set<String>> findLeftInputs(Object source, byte[] coordinator) throws IOException {
        return Optional.empty();
    }

    /** Does its state read an input that an edit adds? */
    default Optional<NamedInputs> listInputs(Object source) {
        return Optional.empty();
    }

    /** Does its system still have the saved position? Takes each object in the operator of a source, the nearest first. */
    default Optional<AskedSource> watchPosition(Object part, WatchedJob job) {
        return Optional.empty();
    }

    /** What does it use alone? Takes the same objects as {@link #watchPosition}. */
    default Optional<Claim> findClaim(Object part) {
        return Optional.empty();
    }

    /** Can a restore lose rows, since {@link #correctClasses} has not reached its classes? Takes the same objects, and names the connector. */
    default Optional<String> findUncorrected(Object part) {
        return Optional.empty();
    }

    /** How far behind is it? The answer is the end of its input, a number that grows by one with each record that is written. */
    default Optional<Long> askEnd(AskedSource source, ClassLoader classes) throws Exception {
        return Optional.empty();
    }

    /** Does it give the same rows from a checkpoint as from a savepoint? */
    default boolean rewinds(Object source) {
        return false;
    }

    /** Can it do without checkpoints while it reads nothing? Takes the same objects as {@link #watchPosition}. */
    default boolean canRest(Object part) {
        return false;
    }

    /** Can a seek move it? Takes the same objects as {@link #watchPosition}. */
    default Optional<MovableSource> openForSeek(Object part) {
        return Optional.empty();
    }

    /** Where is such a source? Takes its state, or null. The answer has the next offset of each TOPIC:PARTITION that has one. */
    default Optional<Map<String, Long>> readPositions(OperatorState state) throws IOException {
        return Optional.empty();
    }

    /** Does a failure name its record, so that a seek can skip it? The connector changes its sources in the graph for that. */
    default void watchRecords(StreamGraph graph, Configuration config, ClassLoader classes) {}
}
