package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.DESERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.PRODUCER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.TRANSACTION_PREFIX;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.MovableSource;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.connectors.Transactions;
import dev.waterwheel.launcher.connectors.WatchedJob;
import dev.waterwheel.launcher.connectors.cdc.ChangeFormats;
import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Flink's connector for Kafka. */
public final class KafkaConnector implements SourceConnector, SinkConnector {
    private static final String SOURCE = "KafkaSource";
    private static final String PACKAGE = "org.apache.flink.connector.kafka.";

    @Override
    public void prepareProcess() {
        KafkaSaslProvider.install();
    }

    @Override
    public List<URL> fitLibraries(List<URL> libraries, List<Path> named, List<URL> classPath) throws IOException {
        List<URL> fitted = Derived.urls(KafkaHandlers.shaded(named, Derived.files(classPath)));
        fitted.addAll(libraries);
        fitted.addAll(Derived.urls(KafkaLogins.aliases(classPath)));
        return fitted;
    }

    @Override
    public void rehearse(Collection<String> classNames, ClassLoader loader, boolean runsTasks) {
        KafkaClients.rehearse(classNames, loader, runsTasks);
    }

    /** The other settings of the source have a random id. */
    @Override
    public Optional<Object> findDecoder(Object source) {
        return Optional.ofNullable(Connectors.isCalled(source, SOURCE) ? DESERIALIZER.ofAny(source) : null);
    }

    @Override
    public Optional<String> identifyInput(Object source) {
        return Connectors.isCalled(source, SOURCE) ? Subscription.identify(source) : Optional.empty();
    }

    @Override
    public boolean onlyAppends(Object source) {
        return Connectors.isCalled(source, SOURCE) && !ChangeFormats.isAnyIn(source);
    }

    @Override
    public Optional<Set<String>> findLeftInputs(Object source, byte[] coordinator) throws IOException {
        return Connectors.isCalled(source, SOURCE) ? Subscription.findLeft(source, coordinator) : Optional.empty();
    }

    @Override
    public Optional<AskedSource> watchPosition(Object part, WatchedJob job) {
        return isSource(part) ? Optional.of(new TopicSource(part, job)) : Optional.empty();
    }

    @Override
    public Optional<Long> askEnd(AskedSource source, ClassLoader classes) throws Exception {
        return source instanceof TopicSource ? Optional.of(((TopicSource) source).end(classes)) : Optional.empty();
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, PACKAGE, "org.apache.flink.streaming.connectors.kafka.FlinkKafkaConsumer");
    }

    @Override
    public boolean canRest(Object part) {
        return Connectors.isCalled(part, SOURCE);
    }

    /** The timeout of a transaction begins with its first row. */
    @Override
    public Optional<List<String>> nameOpenWork(StreamNode writer) {
        boolean isOwn = Connectors.isOf(Sinks.codeOf(writer), PACKAGE + "sink.KafkaSink");
        return isOwn ? Optional.of(List.of()) : Optional.empty();
    }

    @Override
    public Optional<MovableSource> openForSeek(Object part) {
        return isSource(part) ? Optional.of(new TopicSeek(part)) : Optional.empty();
    }

    @Override
    public Optional<Map<String, Long>> readPositions(OperatorState state) throws IOException {
        return Optional.of(new SavedSplits(state)
                .partitions.stream()
                        .filter(partition -> partition.saved >= 0)
                        .collect(Collectors.toMap(SeekPlan.Partition::key, partition -> partition.saved, Math::min)));
    }

    @Override
    public void watchRecords(StreamGraph graph, Configuration config, ClassLoader classes) {
        RecordWatch.attach(graph, config, classes);
    }

    @Override
    public Optional<Sinks.Output> identifyOutput(StreamGraph graph, StreamNode node) {
        Object client = PRODUCER_SETTINGS.ofAny(Sinks.sinkOf(node));
        Object prefix = TRANSACTION_PREFIX.ofAny(Sinks.sinkOf(node));
        Object brokers = client instanceof Properties ? ((Properties) client).get("bootstrap.servers") : "";
        return client == null && prefix == null
                ? Optional.empty()
                : Optional.of(Sinks.Output.ofSink(node, brokers, prefix));
    }

    @Override
    public Optional<Transactions> findTransactions(Object sink) {
        return KafkaTransactions.findIn(sink);
    }

    /** No test has shown upsert-kafka with a buffer exact, which is a sink around this one. */
    @Override
    public Optional<List<String>> judgeFailover(StreamGraph graph, StreamNode node) {
        boolean isOwn = Connectors.isOf(Sinks.codeOf(node), PACKAGE + "sink.KafkaSink");
        return isOwn ? Optional.of(List.of()) : Optional.empty();
    }

    @Override
    public void guardCommits(StreamGraph graph, Configuration config, String checkpoints, ClassLoader classes) {
        KafkaSinks.wrap(graph, config, checkpoints);
    }

    /** Only the row's encoding does, without a buffer before it. Kafka's answer to a row comes with a later one. */
    @Override
    public boolean provesRow(List<StackTraceElement> calls) {
        return calls.size() > 2
                && calls.get(1).getClassName().equals(PACKAGE + "sink.KafkaWriter")
                && calls.get(2).getMethodName().equals("serialize");
    }

    @Override
    public void exportCommits(org.apache.flink.core.fs.Path snapshot, org.apache.flink.core.fs.Path copy)
            throws IOException {
        CommitRecord.export(snapshot, copy);
    }

    @Override
    public void dropDoneCommits(CheckpointMetadata metadata, String snapshot) throws IOException {
        PendingCommits.dropProven(metadata, snapshot);
    }

    /** Only Flink's own copy of the source has a client that the launcher can use. */
    static boolean isSource(Object part) {
        return Connectors.isOf(part, PACKAGE + "source." + SOURCE);
    }
}
