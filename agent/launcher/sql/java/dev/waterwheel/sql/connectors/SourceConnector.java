package dev.waterwheel.sql.connectors;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** The questions about a table that is read. Each default means "not known". */
public interface SourceConnector extends Connector {
    /** Which data is this? It returns null if the system has not told that within the limit. */
    default Identity askIdentity(Map<String, String> options, Duration limit) {
        return null;
    }

    /** What does it use alone? It returns that for people, or nothing if it is not known. */
    default String describeClaim() {
        return "";
    }

    /**
     * Which rows does the system still have? It changes nothing there. The answer promises that the source reads these rows when it
     * starts without state, by itself or after {@link #rewind}.
     */
    default Past askPast(Reading reading) throws Exception {
        return new Past(Past.Kind.NOT_KNOWN);
    }

    /** Has it read no row so far? It takes the saved state of the source. */
    default boolean hasReadNothing(OperatorState saved) {
        return false;
    }

    /** How does it read again? It changes the factory of Flink's operator to begin there, and to hold event time if it should. */
    default void rewind(Object operator, Map<String, String> options, Beginning beginning, boolean holdsEventTime) {}

    /** How far has a replay come? It returns a tally for each saved split whose range has ended. */
    default List<Tally> countReplayed(List<byte[]> splits) {
        return List.of();
    }

    /** Does a snapshot show that it has read all that it has found? It returns false if that is not known. */
    default boolean hasReadAll(OperatorState saved) {
        return false;
    }

    /** Can `try` read it? It returns the options with which the source changes nothing, or null if none are known. */
    default Map<String, String> makeHarmless(Map<String, String> options) {
        return null;
    }

    /** Which columns has it? It returns the rows that the hub's package discover reads, or null if that is not known. */
    default List<List<String>> askColumns(Map<String, String> options, String question, Duration limit)
            throws IOException {
        return null;
    }

    /** Where can a query begin, and in batch mode end, if the table does not say? It returns the options with that. */
    default Map<String, String> addBounds(Map<String, String> options, boolean isBatch) {
        return options;
    }

    /** Can `try` read the tables of its catalog? */
    default boolean hasHarmlessCatalog() {
        return false;
    }

    /** Where does `try` begin to read? It returns the words that trial.Job.WhyEmpty looks for, or nothing. */
    default String describeStart(Map<String, String> options) {
        return "";
    }

    /** Which changes does it give in `test`? It returns null if that is not known, or if the format decides. */
    default Changes giveChanges(boolean streamsByKey) {
        return null;
    }

    /** What does a batch job need? It returns what this table lacks, or nothing if no reason is known. */
    default String findBatchFault(Map<String, String> options) {
        return "";
    }

    /** Does it start from a consumer group that it does not name? */
    default boolean lacksGroup(Map<String, String> options) {
        return false;
    }

    /** How does `test` read a whole file? It returns null if that is not known: each record is then read alone. */
    default WholeFiles findFileReader(String format) {
        return null;
    }
}
