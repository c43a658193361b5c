package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.SUBSCRIBER;
import static dev.waterwheel.internals.ConnectorMembers.TOPICS;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/**
 * Moves a Kafka source of a job, as flink.Seek asks. The job starts from a {@link SnapshotView} with other positions, so its snapshot
 * stays as it is. {@link RecordWatch} leaves single records out.
 */
public final class Seek {
    /** "oldest", "newest", a time in milliseconds, or places with commas between them; empty: no source moves. */
    public final String to;

    /** Places. */
    public final List<String> skips;

    /** A check is to answer with what the seek would do. */
    public final boolean isShown;

    /** A table, an operator or a topic; empty: the only Kafka source, or that of the places. */
    private final String source;

    /** An offset as [TOPIC:]PARTITION:OFFSET. */
    static final class Place {
        final String topic;
        final int partition;
        final long offset;

        Place(String text) {
            String[] parts = text.split(":");
            topic = parts.length > 2 ? parts[0] : "";
            partition = Integer.parseInt(parts[parts.length - 2]);
            offset = Long.parseLong(parts[parts.length - 1]);
        }

        boolean isIn(SeekPlan.Partition other) {
            return other.number == partition && (topic.isEmpty() || topic.equals(other.topic));
        }

        @Override
        public String toString() {
            return (topic.isEmpty() ? "" : topic + ":") + partition + ":" + offset;
        }
    }

    /** One source of the job. */
    private static final class Reader {
        final String name;
        /** Null: it reads something else. */
        final Object kafka;

        final SavedSplits splits;
        final Set<String> topics = new TreeSet<>();

        Reader(StreamNode node, OperatorState state) throws IOException {
            name = node.getOperatorName().replaceAll("^Source: (KafkaSource-[^.]+\\.[^.]+\\.)?|\\[\\d+]$", "");
            kafka = kafkaSourceOf(node);
            splits = new SavedSplits(kafka == null ? null : state);
            splits.partitions.forEach(partition -> topics.add(partition.topic));
            Collection<String> named = kafka == null ? null : TOPICS.ofAny(SUBSCRIBER.get(kafka));
            topics.addAll(named == null ? List.of() : named);
        }
    }

    public Seek(Configuration config) {
        source = config.getString("waterwheel.seek.source", "");
        to = config.getString("waterwheel.seek.to", "");
        String places = config.getString("waterwheel.seek.skips", "");
        skips = places.isEmpty() ? List.of() : List.of(places.split(","));
        isShown = config.containsKey("waterwheel.seek.show");
    }

    /** Null: the operator is no source of Kafka. */
    static Object kafkaSourceOf(StreamNode node) {
        return node.getInEdges().isEmpty()
                ? Fields.find(node.getOperatorFactory(), TopicSource::fits).stream()
                        .findFirst()
                        .orElse(null)
                : null;
    }

    /** Says what it would do to a snapshot, which is null if the job has none. Throws {@link SeekRefused}. */
    public List<String> check(StreamGraph graph, String snapshot, Map<String, String> savedIds, ClassLoader classes)
            throws IOException {
        List<Reader> readers = readersOf(graph, snapshot == null ? null : State.read(snapshot, classes), savedIds);
        return to.isEmpty() ? checkSkips(readers) : move(readers);
    }

    /** Has the job start from the new positions. Throws {@link SeekRefused}. */
    public void start(StreamGraph graph, Configuration config, ClassLoader classes) throws IOException {
        if (to.isEmpty()) {
            return;
        }
        String snapshot = SavepointRestoreSettings.fromConfiguration(config).getRestorePath();
        CheckpointMetadata metadata = snapshot == null ? null : State.readExactly(snapshot, classes);
        List<String> lines = move(readersOf(graph, metadata, Map.of()));
        config.set(
                StateRecoveryOptions.SAVEPOINT_PATH,
                SnapshotView.writeBeside(snapshot, metadata, Digest.of(snapshot, lines)));
        graph.setSavepointRestoreSettings(SavepointRestoreSettings.fromConfiguration(config));
        LoggerFactory.getLogger(Seek.class)
                .info("The job starts from other positions than {} has: {}", snapshot, lines);
    }

    /** Takes {@code StateGuard.savedIds}. At a start, the guard has already moved the state to the graph's ids. */
    private static List<Reader> readersOf(StreamGraph graph, CheckpointMetadata metadata, Map<String, String> savedIds)
            throws IOException {
        Map<String, OperatorState> states = new HashMap<>();
        if (metadata != null) {
            metadata.getOperatorStates()
                    .forEach(state -> states.put(state.getOperatorID().toHexString(), state));
        }
        Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
        List<Reader> readers = new ArrayList<>();
        for (StreamNode node : Outline.nodesOf(graph)) {
            if (node.getInEdges().isEmpty()) {
                String id = StringUtils.byteToHexString(ids.get(node.getId()));
                readers.add(new Reader(
                        node, states.getOrDefault(node.getUserHash(), states.get(savedIds.getOrDefault(id, id)))));
            }
        }
        return readers;
    }

    private List<String> move(List<Reader> all) throws SeekRefused {
        List<Reader> readers =
                choose(all, source.isEmpty() && to.contains(":") ? new Place(to.split(",")[0]).topic : source);
        if (source.isEmpty()
                && readers.stream()
                                .map(reader -> reader.name + reader.topics)
                                .distinct()
                                .count()
                        > 1) {
            throw new SeekRefused("the job has several sources of Kafka. Choose a name or a topic with --source: "
                    + namesOf(readers));
        }
        List<String> lines = new ArrayList<>();
        for (Reader reader : readers) {
            if (reader.splits.partitions.isEmpty()) {
                throw new SeekRefused("source " + reader.name
                        + " has saved no position yet. Until it has, it begins where its own options say");
            } else if (reader.splits.hasOpenAccount) {
                throw new SeekRefused("source " + reader.name + " is in a replay. Wait until that has ended");
            }
            SeekOffsets.fill(reader.splits.partitions, to.matches("\\d+") ? Long.parseLong(to) : -1, reader.kafka);
            SeekPlan plan = new SeekPlan(to, reader.splits.partitions);
            reader.splits.move(plan.targets);
            plan.lines.set(0, "Source " + reader.name + ": " + plan.lines.get(0));
            lines.addAll(plan.lines);
        }
        return lines;
    }

    private List<String> checkSkips(List<Reader> all) throws SeekRefused {
        List<String> lines = new ArrayList<>();
        for (String skip : skips) {
            Place place = new Place(skip);
            List<SeekPlan.Partition> partitions = new ArrayList<>();
            for (Reader reader : choose(all, place.topic)) {
                List<SeekPlan.Partition> own = new ArrayList<>(reader.splits.partitions);
                if (own.isEmpty()) { // it has failed before its first checkpoint
                    (place.topic.isEmpty() ? reader.topics : Set.of(place.topic))
                            .forEach(topic -> own.add(new SeekPlan.Partition(topic, place.partition, -1)));
                }
                SeekOffsets.fill(own, -1, reader.kafka);
                partitions.addAll(own);
            }
            lines.add(SeekPlan.ofSkip(place, partitions));
        }
        return lines;
    }

    /** The sources of Kafka with a name or a topic; all of them for the empty name. */
    private static List<Reader> choose(List<Reader> all, String name) throws SeekRefused {
        List<Reader> named = all.stream()
                .filter(reader -> name.isEmpty() || reader.name.equals(name))
                .collect(Collectors.toList());
        if (named.isEmpty()) { // one with a pattern knows no topic until it has saved
            named = all.stream()
                    .filter(reader -> reader.topics.contains(name) || reader.kafka != null && reader.topics.isEmpty())
                    .collect(Collectors.toList());
        }
        List<Reader> ofKafka =
                named.stream().filter(reader -> reader.kafka != null).collect(Collectors.toList());
        if (named.isEmpty()) {
            throw new SeekRefused("the job has no source or topic " + name + ". Its sources are: " + namesOf(all));
        } else if (ofKafka.isEmpty()) {
            throw new SeekRefused("only Flink's KafkaSource can be moved, and this is another kind: " + namesOf(named));
        }
        return ofKafka;
    }

    private static String namesOf(List<Reader> readers) {
        return readers.stream()
                .map(reader -> reader.name + (reader.topics.isEmpty() ? "" : " " + reader.topics))
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
