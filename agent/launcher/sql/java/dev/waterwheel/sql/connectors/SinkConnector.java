package dev.waterwheel.sql.connectors;

import java.util.Map;

/** The questions about a table that is written. Each default means "not known". */
public interface SinkConnector extends Connector {
    /** Does nothing stay after a start from an older or empty state? False means that rows can stay. */
    default boolean keepsNoRows() {
        return false;
    }

    /** Which changes does it take in `try` and `test`? It returns null if that is not known: its stand-in then takes all. */
    default Changes takeChanges(Map<String, String> options, boolean hasKey) {
        return null;
    }
}
