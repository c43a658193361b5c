package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
 * Moves a source of a job, as flink.Seek asks. The job starts from a {@link SnapshotView} with other positions, so its snapshot
 * stays as it is. {@link SourceConnector#watchRecords} leaves single records out.
 */
public final class Seek {
    /** "oldest", "newest", a time in milliseconds, or places with commas between them; empty: no source moves. */
    public final String to;

    /** Places. */
    public final List<String> skips;

    /** A check is to answer with what the seek would do. */
    public final boolean isShown;

    /** A table, an operator or an input; empty: the only source that can move, or that of the places. */
    private final String source;

    /** An offset as [INPUT:]PARTITION:OFFSET. */
    public static final class Place {
        public final String input;
        public final int partition;
        public final long offset;

        public Place(String text) {
            String[] parts = text.split(":");
            input = parts.length > 2 ? parts[0] : "";
            partition = Integer.parseInt(parts[parts.length - 2]);
            offset = Long.parseLong(parts[parts.length - 1]);
        }

        @Override
        public String toString() {
            return (input.isEmpty() ? "" : input + ":") + partition + ":" + offset;
        }
    }

    /** One source of the job. */
    private static final class Reader {
        final String name;
        /** Null: no connector can move it. */
        final MovableSource movable;

        final Set<String> inputs;

        Reader(StreamNode node, OperatorState state) throws IOException {
            name = node.getOperatorName().replaceAll("^Source: (KafkaSource-[^.]+\\.[^.]+\\.)?|\\[\\d+]$", "");
            movable = Connectors.askAboutParts(node, (connector, part) -> connector.openForSeek(part, state))
                    .orElse(null);
            inputs = movable == null ? Set.of() : movable.inputs();
        }
    }

    public Seek(Configuration config) {
        source = config.getString("waterwheel.seek.source", "");
        to = config.getString("waterwheel.seek.to", "");
        String places = config.getString("waterwheel.seek.skips", "");
        skips = places.isEmpty() ? List.of() : List.of(places.split(","));
        isShown = config.containsKey("waterwheel.seek.show");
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
                choose(all, source.isEmpty() && to.contains(":") ? new Place(to.split(",")[0]).input : source);
        if (source.isEmpty()
                && readers.stream()
                                .map(reader -> reader.name + reader.inputs)
                                .distinct()
                                .count()
                        > 1) {
            throw new SeekRefused("the job has several sources of Kafka. Choose a name or a topic with --source: "
                    + namesOf(readers));
        }
        List<String> lines = new ArrayList<>();
        for (Reader reader : readers) {
            lines.addAll(reader.movable.move(reader.name, to));
        }
        return lines;
    }

    private List<String> checkSkips(List<Reader> all) throws SeekRefused {
        List<String> lines = new ArrayList<>();
        for (String skip : skips) {
            Place place = new Place(skip);
            List<MovableSource> readers = choose(all, place.input).stream()
                    .map(reader -> reader.movable)
                    .collect(Collectors.toList());
            lines.add(readers.get(0).checkSkip(place, readers));
        }
        return lines;
    }

    /** The sources that can move, with a name or an input; all of them for the empty name. */
    private static List<Reader> choose(List<Reader> all, String name) throws SeekRefused {
        List<Reader> named = all.stream()
                .filter(reader -> name.isEmpty() || reader.name.equals(name))
                .collect(Collectors.toList());
        if (named.isEmpty()) { // one with a pattern knows no input until it has saved
            named = all.stream()
                    .filter(reader -> reader.inputs.contains(name) || reader.movable != null && reader.inputs.isEmpty())
                    .collect(Collectors.toList());
        }
        List<Reader> movable =
                named.stream().filter(reader -> reader.movable != null).collect(Collectors.toList());
        if (named.isEmpty()) {
            throw new SeekRefused("the job has no source or topic " + name + ". Its sources are: " + namesOf(all));
        } else if (movable.isEmpty()) {
            throw new SeekRefused("only Flink's KafkaSource can be moved, and this is another kind: " + namesOf(named));
        }
        return movable;
    }

    private static String namesOf(List<Reader> readers) {
        return readers.stream()
                .map(reader -> reader.name + (reader.inputs.isEmpty() ? "" : " " + reader.inputs))
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
