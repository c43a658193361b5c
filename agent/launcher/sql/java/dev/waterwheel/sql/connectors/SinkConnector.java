package dev.waterwheel.sql.connectors;

import java.util.Map;

/** The questions about a table that is written. Each default means "not known". */
public interface SinkConnector extends Connector {
    /** What stays after a start from an older or empty state? The options include the hints of the INSERT. */
    default Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        return Writing.NOT_KNOWN;
    }

    /** Does a failure take back all that it has written since the last checkpoint? It returns false if that is not known. */
    default boolean commitsAtCheckpoints(Map<String, String> options) {
        return false;
    }

    /** Which changes does it take in `try` and `test`? It returns null if that is not known: its stand-in then takes all. */
    default Changes takeChanges(Map<String, String> options, boolean hasKey) {
        return null;
    }
}
