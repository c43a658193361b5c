package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.input.Move;
import dev.waterwheel.launcher.input.Records;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.common.serialization.DeserializationSchema.InitializationContext;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.util.Collector;
import org.apache.flink.util.function.ThrowingConsumer;

/** A source whose records have offsets in the partitions of topics, so that a {@link Seek} can move it and skip records. */
public interface MovableSource {
    /** Takes one record, with a way to have the source's format decode it. */
    interface Visitor {
        void visit(
                String topic,
                int partition,
                long offset,
                long timestamp,
                ThrowingConsumer<Collector<Object>, Exception> decoding)
                throws Exception;
    }

    /** It is empty for a source that finds its topics when it runs. */
    Set<String> listTopics();

    /** A digest of its address. It is saved, so it must never change. */
    String identifyServer();

    /** Whether its options have it begin at the oldest record. */
    boolean beginsAtOldest();

    /** Asks its system. A topic is left out if its id is not told. */
    Map<String, String> askTopicIds(Set<String> topics);

    /**
     * Changes its state in memory, and adds lines for people. Takes the name of the source, {@link Seek#to}, and the moves of other
     * readers, whose targets it takes too.
     */
    List<Move> move(String name, String to, OperatorState state, List<Move> others, List<String> lines)
            throws IOException;

    /** Says for each partition what leaving out some records does. Takes the positions of the reader that is last. */
    List<String> checkSkips(Records records, Map<String, Long> positions) throws SeekRefused;

    /**
     * Reads from the positions to the present end, and changes nothing. Takes what its format is opened with. Returns the ranges that
     * it has not reached by the deadline, for people.
     */
    List<String> readRecords(
            Set<String> topics,
            Map<String, Long> positions,
            InitializationContext task,
            Instant deadline,
            Visitor visitor)
            throws Exception;

    /** Changes the source in the graph, so that it gives no row for these records. */
    void leaveOut(Records records, Configuration config, ClassLoader classes);

    /**
     * Changes the source in the graph, so that it continues at the oldest record if retention overtakes it, and tells of that. Takes
     * the directory of the run's checkpoints, and the id of its operator.
     */
    void guardAgainstRetention(String checkpoints, String id, Configuration config, ClassLoader classes);
}
