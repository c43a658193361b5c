package dev.waterwheel.launcher.connectors.paimon;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.connectors.WatchedJob;
import java.util.Optional;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

public final class PaimonConnector implements SourceConnector, SinkConnector {
    private static final String SINK_OPERATORS = "org.apache.paimon.flink.sink.";

    @Override
    public Optional<AskedSource> watchPosition(Object part, WatchedJob job) {
        boolean followsTable = Connectors.isCalled(part, "ContinuousFileStoreSource")
                || Connectors.isCalled(part, "AlignedContinuousFileStoreSource");
        return followsTable ? Optional.of(new TableSource(part)) : Optional.empty();
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.paimon.flink.source.");
    }

    /** The sink of each table is called "end". The operator before it is called "Global Committer : TABLE" or "Writer : TABLE". */
    @Override
    public Optional<String> nameTable(StreamGraph graph, StreamNode end) {
        boolean isOwnEnd = Connectors.isCalled(Sinks.codeOf(end), "PaimonDiscardingSink");
        boolean isEndOfFlink = Connectors.isCalled(Sinks.codeOf(end), "DiscardingSink");
        return Sinks.inputsOf(graph, end).stream()
                .filter(last -> isOwnEnd || isEndOfFlink && Connectors.isOf(Sinks.codeOf(last), SINK_OPERATORS))
                .map(last -> last.getOperatorName().replaceFirst("^.*? : ", ""))
                .findFirst();
    }
}
