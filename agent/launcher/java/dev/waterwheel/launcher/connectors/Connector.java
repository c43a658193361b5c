package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.patch.Patches;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.flink.streaming.api.graph.StreamGraph;

/**
 * What the launcher knows of one connector: here its library, and in {@link SourceConnector} and {@link SinkConnector} its jobs.
 * Each connector is asked about everything, and gives the default answer for the objects of others.
 *
 * <p>An implementation loads without its library. It leaves work with Flink's internals to classes that Feature lists.
 */
public interface Connector {
    /** What must a JobManager or TaskManager do before it loads the library? */
    default void prepareProcess() {}

    /** Which jars must a program have, in which order? Takes those that it has, those that its user named, and its class path. */
    default List<URL> fitLibraries(List<URL> libraries, List<Path> named, List<URL> classPath) throws IOException {
        return libraries;
    }

    /** Which faults does the library have, and how are its classes corrected? */
    default void correctClasses(Patches classes) {}

    /** Does this program of the library always need its files with their variables filled in? */
    default boolean needsFilledFiles(String entryClass) {
        return false;
    }

    /** What is slow at its first use, and can be done ahead of a job that needs these classes? */
    default void rehearse(Collection<String> classNames, ClassLoader loader, boolean runsTasks) {}

    /** Which part of a source shapes its rows, if the other parts differ at each start? */
    default Optional<Object> findDecoder(Object source) {
        return Optional.empty();
    }

    /** Does a table write or commit with this operator, in the place of a sink? */
    default boolean isPartOfTable(Object operator) {
        return false;
    }

    /** What must change in a graph, so that its sinks are exact behind the fence? */
    default void prepareForFence(StreamGraph graph) {}
}
