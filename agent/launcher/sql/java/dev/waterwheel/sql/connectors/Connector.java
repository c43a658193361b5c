package dev.waterwheel.sql.connectors;

import java.io.IOException;
import java.util.Map;

/**
 * All that the runner knows of one connector. The questions here concern each of its tables; {@link SourceConnector} and
 * {@link SinkConnector} have the others. A table is given by its options. An implementation loads without the connector's library.
 */
public interface Connector {
    /** Returns the pattern of its names in the option 'connector'. */
    String name();

    /** Returns the name of its system, for people. */
    String title();

    boolean has(Trait trait);

    /** What does each option decide? It returns a pattern of keys for each role. A change of any other option is not harmless. */
    default Map<OptionRole, String> describeOptions() {
        return Map.of();
    }

    /** What must the other system have? It returns the server that a check asks, or null if that is not known. */
    default Server findServer(Map<String, String> options) {
        return null;
    }

    /** Which plugin of Flink does it need? It throws if that is known to be missing. */
    default void checkPlugin(Map<String, String> options) throws IOException {}

    /**
     * Which options of its catalog would have no effect? It returns why the catalog must not be opened, or nothing if no reason is
     * known. Unless the script is new, it refuses only what cannot have worked.
     */
    default String findCatalogFault(
            Map<String, String> options, Map<String, String> ofFlink, ClassLoader classes, boolean isNewScript) {
        return "";
    }

    /** Which primary keys does it refuse? It returns why it refuses this table, or nothing if no reason is known. */
    default String findKeyFault(Map<String, String> options, boolean hasKey, boolean getsUpdates) {
        return "";
    }
}
