package dev.waterwheel.launcher.connectors.files;

import static dev.waterwheel.internals.ConnectorMembers.INPUT_PATHS;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.connectors.cdc.ChangeFormats;
import dev.waterwheel.launcher.tool.Digest;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Flink's sources and sinks for files, which are the connector "filesystem" of SQL. */
public final class FilesConnector implements SourceConnector, SinkConnector {
    static final String TABLE_OPERATORS = "org.apache.flink.connector.file.table.stream.";
    private static final String SOURCE = "FileSource";

    @Override
    public boolean isPartOfTable(Object operator) {
        return Connectors.isOf(operator, TABLE_OPERATORS);
    }

    @Override
    public void prepareForFence(StreamGraph graph) {
        FileSinks.rollTablesAtCheckpoints(graph);
    }

    /** A table lists the partitions that exist when it is planned. They are no other input. */
    @Override
    public Optional<String> identifyInput(Object source) {
        Object paths = Connectors.isCalled(source, SOURCE) ? INPUT_PATHS.ofAny(source) : null;
        if (!(paths instanceof Path[])) {
            return Optional.empty();
        }
        Set<String> roots = new TreeSet<>();
        for (Path path : (Path[]) paths) {
            roots.add(path.toString().replaceFirst("^file:", "").replaceFirst("(/[^/=]+=[^/]*)*/?$", ""));
        }
        return Optional.of(Digest.of(roots));
    }

    @Override
    public boolean onlyAppends(Object source) {
        return Connectors.isCalled(source, SOURCE) && !ChangeFormats.isAnyIn(source);
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.flink.connector.file.src." + SOURCE);
    }

    @Override
    public boolean canRest(Object part) {
        return Connectors.isCalled(part, SOURCE);
    }

    /** A bucket has an entry until its last file is closed and committed. */
    @Override
    public Optional<List<String>> nameOpenWork(StreamNode writer) {
        if (isPartOfTable(Sinks.codeOf(writer))) {
            return Optional.of(List.of("bucket-states"));
        }
        boolean isFileSink = Connectors.isOf(Sinks.codeOf(writer), FileSinks.FILE_SINK);
        return isFileSink ? Optional.of(List.of("writer_raw_states")) : Optional.empty();
    }

    /** The state of the other file sinks has the whole path of each file. */
    @Override
    public Optional<Sinks.Output> identifyOutput(StreamGraph graph, StreamNode node) {
        return isPartOfTable(Sinks.codeOf(node)) ? Optional.of(FileSinks.outputOfTable(graph, node)) : Optional.empty();
    }

    @Override
    public Optional<List<String>> judgeFailover(StreamGraph graph, StreamNode node) {
        return FileSinks.limitsOf(graph, node);
    }
}
