package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.input.RunPast;
import dev.waterwheel.launcher.input.SourcePast;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/**
 * The readers of a job that starts, each with the past that it has from the job's snapshot. It asks other systems only about topics
 * with records to leave out, and reads positions only where they decide something.
 */
public final class JobInput {
    /** How many pasts of sources that the job no longer has are kept, for the case that they come back. */
    private static final int MOST_GONE = 16;

    final StreamGraph graph;
    final List<Reader> readers = new ArrayList<>();

    /** Null: the job starts without state. */
    final String snapshot;

    /** Whether a run that has saved its past is the origin of this one. */
    boolean remembers;

    private final ClassLoader classes;
    private final RunPast run = new RunPast();
    private final List<SourcePast> gone = new ArrayList<>();
    private final Map<String, Map<String, Long>> positions = new HashMap<>();
    private CheckpointMetadata metadata;
    private Map<Integer, byte[]> ids;
    private String checkpoints;

    /** Each reader starts without a position, unless {@link #findStates} follows. */
    public JobInput(StreamGraph graph, String snapshot, ClassLoader classes) {
        this.graph = graph;
        this.snapshot = snapshot;
        this.classes = classes;
        SourceNames names = new SourceNames(graph);
        names.sources.keySet().forEach(node -> readers.add(new Reader(node, names, this::readPositions)));
    }

    /** Finds the state of each reader in the snapshot. Takes {@code StateGuard.savedIds} of a check; a start has none. */
    public void findStates(Map<String, String> savedIds) {
        if (readers.isEmpty() || snapshot == null) {
            return;
        }
        Optional<Set<String>> saved = listSavedIds();
        for (Reader reader : readers) {
            String id = idOf(reader.node);
            String hash = reader.node.getUserHash();
            boolean hasHash =
                    hash != null && saved.map(all -> all.contains(hash)).orElse(false);
            String wanted = hasHash ? hash : savedIds.getOrDefault(id, id);
            reader.savedId = saved.map(all -> all.contains(wanted)).orElse(true) ? wanted : null;
        }
    }

    /** It is empty if the snapshot cannot be read. Flink reports that at a start, and a check takes a newer checkpoint. */
    private Optional<Set<String>> listSavedIds() {
        try {
            return Optional.of(State.maxParallelisms(snapshot, classes).keySet());
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger(JobInput.class)
                    .info("Each source is taken to have its state in {}: {}", snapshot, e.toString());
            return Optional.empty();
        }
    }

    /**
     * Gives each reader its past. Takes {@link Seek#newest}, and the ids under which the guard has
     * found each state at a start.
     */
    public void inherit(String newest, Map<String, String> earlierIds) throws IOException {
        if (readers.isEmpty()) {
            return;
        }
        Optional<RunPast> saved = RunPast.read(snapshot);
        Optional<RunPast> later = RunPast.read(newest);
        remembers = saved.isPresent() || later.isPresent();
        RunPast before = saved.orElseGet(RunPast::new);
        for (SourcePast source : before.sources) {
            source.advanceTo(source.behind.isEmpty() ? Map.of() : readPositions(currentIdOf(source.id, earlierIds)));
        }
        Set<String> titles = readers.stream().map(Reader::title).collect(Collectors.toSet());
        for (Reader reader : readers) {
            if (reader.savedId == null) {
                reader.past.server = reader.source.identifyServer();
                reader.past.began = reader.source.beginsAtOldest() ? "" : SourcePast.BY_OPTIONS;
                reader.takeSkips(before, titles, SourcePast::findLeftOut);
            } else {
                Optional<SourcePast> own = before.findById(earlierIds.getOrDefault(reader.savedId, reader.savedId));
                reader.past = own.orElse(reader.past);
                reader.past.hasUnknownStart |= own.isEmpty();
            }
        }
        for (Reader reader : readers) {
            reader.past.title = reader.title();
            reader.past.server = reader.source.identifyServer();
            later.ifPresent(newer -> reader.takeSkips(newer, titles, source -> source.skipped));
        }
        before.sources.stream()
                .filter(source ->
                        !titles.contains(source.title) && !source.findLeftOut().isEmpty())
                .limit(MOST_GONE)
                .forEach(gone::add);
    }

    private static String currentIdOf(String earlier, Map<String, String> earlierIds) {
        return earlierIds.keySet().stream()
                .filter(id -> earlierIds.get(id).equals(earlier))
                .findFirst()
                .orElse(earlier);
    }

    void forgetSkips() {
        readers.forEach(reader -> reader.past.forgetSkips(reader.readPositions()));
        gone.clear();
    }

    /** A job with something to remember does not start unless that is saved. Takes the directory of the run's checkpoints. */
    public void save(String directory) throws IOException {
        checkpoints = directory;
        for (Reader reader : readers) {
            reader.confirm(reader.findSkipsAhead().topics());
            reader.past.id = idOf(reader.node);
            reader.past.bound();
            run.sources.add(reader.past);
        }
        gone.forEach(source -> source.id = "");
        run.sources.addAll(gone);
        try {
            run.write(readers.isEmpty() ? null : checkpoints);
        } catch (IOException e) {
            if (readers.stream()
                    .anyMatch(reader -> !reader.past.findLeftOut().isEmpty() || !reader.past.behind.isEmpty())) {
                throw e;
            }
            LoggerFactory.getLogger(JobInput.class).warn("Later runs will not know where this job's sources began", e);
        }
    }

    /** For the watch of a source: its past, and a way to save a change of it. It is empty for a source that keeps none. */
    Optional<WatchedPast> watch(StreamNode node) {
        return readers.stream()
                .filter(reader -> reader.node == node)
                .findFirst()
                .map(reader -> new WatchedPast(reader.past, reader.prefix, run, checkpoints));
    }

    /** The skipped records that a source has yet to pass. It is empty for a source that has never skipped one. */
    Optional<Records> findSkips(StreamNode node) {
        for (Reader reader : readers) {
            if (reader.node == node && !reader.past.skipped.isEmpty()) {
                Records ahead = reader.findSkipsAhead();
                ahead.topics().stream().filter(topic -> !reader.mayRead(topic)).forEach(ahead::removeTopic);
                return Optional.of(ahead);
            }
        }
        return Optional.empty();
    }

    /** Changes the sources in the graph as their pasts demand. */
    public void attach(Configuration config) {
        for (Reader reader : readers) {
            Records ahead = reader.findSkipsAhead();
            if (!ahead.isEmpty()) {
                reader.source.leaveOut(ahead, config, classes);
            }
            if (!reader.past.behind.isEmpty()) {
                reader.source.guardAgainstRetention(checkpoints, reader.past.id, config, classes);
            }
        }
    }

    /** By the ids of their nodes: what each reader leaves out, and what was done to the earlier readers of its table. */
    public Map<Integer, Map<String, Object>> describeForReplay() throws IOException {
        Map<Integer, Map<String, Object>> all = new TreeMap<>();
        Optional<RunPast> before = readers.isEmpty() ? Optional.empty() : RunPast.read(snapshot);
        for (Reader reader : readers) {
            SourcePast past = reader.past;
            past.hasUnknownStart = before.isEmpty();
            for (SourcePast earlier : before.orElseGet(RunPast::new).sources) {
                if (earlier.title.equals(past.title)) {
                    past.movedBack = Math.max(past.movedBack, earlier.movedBack);
                    past.forgotten = Math.max(past.forgotten, earlier.forgotten);
                    past.hasUnknownStart |= earlier.hasUnknownStart;
                }
            }
            all.put(reader.node.getId(), past.describe(reader.prefix));
        }
        return all;
    }

    private String idOf(StreamNode node) {
        ids = ids == null ? new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph) : ids;
        return StringUtils.byteToHexString(ids.get(node.getId()));
    }

    CheckpointMetadata readMetadata() throws IOException {
        metadata = metadata == null ? State.read(snapshot, classes) : metadata;
        return metadata;
    }

    /** Null: the snapshot has none. */
    OperatorState readState(String id) throws IOException {
        return id == null
                ? null
                : readMetadata().getOperatorStates().stream()
                        .filter(state -> state.getOperatorID().toHexString().equals(id))
                        .findFirst()
                        .orElse(null);
    }

    /** After a move. */
    void forgetPositions() {
        positions.clear();
    }

    private Map<String, Long> readPositions(String id) {
        return positions.computeIfAbsent(id, any -> {
            try {
                return Connectors.readPositions(readState(id));
            } catch (IOException | RuntimeException e) { // then each skip counts as one that is ahead
                LoggerFactory.getLogger(JobInput.class)
                        .info("The positions in {} are not known: {}", snapshot, e.toString());
                return Map.of();
            }
        });
    }
}
