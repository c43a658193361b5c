package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.input.Move;
import dev.waterwheel.launcher.input.Records;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** A source whose records have offsets in the partitions of topics, so that a {@link Seek} can move it and skip records. */
public interface MovableSource {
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

    /** Changes the source in the graph, so that it gives no row for these records. */
    void leaveOut(Records records, Configuration config, ClassLoader classes);

    /**
     * Changes the source in the graph, so that it continues at the oldest record if retention overtakes it, and tells of that. Takes
     * the directory of the run's checkpoints, and the id of its operator.
     */
    void guardAgainstRetention(String checkpoints, String id, Configuration config, ClassLoader classes);
}
