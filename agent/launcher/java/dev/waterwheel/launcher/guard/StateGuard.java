package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.state.DamagedSnapshot;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.state.StateHeaders;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares a jar or a program in Python with its snapshot: in a check, and again at the start. A comparison that fails means
 * "not known", and never keeps a program from starting.
 */
public final class StateGuard {
    private static final Logger LOG = LoggerFactory.getLogger(StateGuard.class);

    /** This program compares the state itself. */
    public static final String SQL = "dev.waterwheel.sql.Sql";

    private static final Duration CHECK_PATIENCE = Duration.ofSeconds(20);

    /** The job is down while a start waits for headers. */
    private static final Duration START_PATIENCE = Duration.ofSeconds(3);

    private final Configuration config;
    private final List<String> command;
    private final Consent consent;

    /** After a check or a start: under which id the snapshot has the state of each operator, by the operator's id. */
    public final Map<String, String> savedIds = new HashMap<>();

    /** Takes the run's configuration, and the entry class followed by the arguments. */
    public StateGuard(Configuration config, String[] command) {
        this.config = config;
        this.command = List.of(command);
        consent = new Consent(config);
    }

    public boolean applies() {
        return !command.get(0).equals(SQL);
    }

    /** The answer of a check. */
    public Map<String, Object> check(String snapshot, StreamGraph graph, ClassLoader classes) {
        try {
            CheckpointMetadata metadata = State.read(snapshot, classes);
            ProgramGraph before = savedGraph(snapshot);
            ProgramGraph now = describe(graph, classes);
            Comparison comparison =
                    new Comparison(before, now, held(metadata, before, now, classes, CHECK_PATIENCE), consent);
            comparison.restored().forEach((state, operator) -> savedIds.put(operator.id, state.id));
            Map<String, Object> answer = comparison.answer();
            answer.put(
                    KeyGroups.MISMATCH,
                    KeyGroups.mismatch(graph, SnapshotView.statesOf(metadata, comparison.restoredIds())));
            return answer;
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.warn("The program was not compared with {}", snapshot, e);
            return Map.of(
                    "unknown", String.valueOf(e), "statements", List.of("not known: the state was not compared: " + e));
        }
    }

    /** Throws {@link StateRefused} or {@link DamagedSnapshot}, or prepares the restore of the run's first job and saves its graph. */
    public void start(StreamGraph graph, Configuration given, ClassLoader classes) throws IOException {
        if (!applies()) {
            return;
        }
        long began = System.nanoTime();
        SavepointRestoreSettings restore = SavepointRestoreSettings.fromConfiguration(given);
        ProgramGraph now = null;
        CheckpointMetadata metadata = null;
        Comparison comparison = null;
        try {
            now = describe(graph, classes);
            if (restore.restoreSavepoint()) {
                metadata = State.readExactly(restore.getRestorePath(), classes);
                ProgramGraph before = savedGraph(restore.getRestorePath());
                // The id of a change must not depend on how fast the storage is.
                Duration patience = consent.id.isEmpty() ? START_PATIENCE : CHECK_PATIENCE;
                comparison = new Comparison(before, now, held(metadata, before, now, classes, patience), consent);
                IdleStates.inherit(comparison.restored(), before != null && before.isSameProgram(now));
            }
        } catch (DamagedSnapshot e) {
            throw e; // Flink would fail too, with an error that names neither the file nor the checkpoint before it
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.warn("It is not known whether the program can take its state", e);
        }
        if (comparison != null) {
            comparison.refuseUnlessAccepted();
            comparison.restored().forEach((state, operator) -> savedIds.put(operator.id, state.id));
            String path = pathToRestore(restore.getRestorePath(), metadata, comparison, now);
            boolean drops =
                    restore.allowNonRestoredState() || !comparison.accepted().isEmpty();
            given.set(StateRecoveryOptions.SAVEPOINT_PATH, path);
            given.set(StateRecoveryOptions.SAVEPOINT_IGNORE_UNCLAIMED_STATE, drops);
            graph.setSavepointRestoreSettings(SavepointRestoreSettings.fromConfiguration(given));
        }
        save(now, comparison == null ? Map.of() : comparison.continuedEditions());
        if (comparison != null) {
            LOG.info(
                    "Compared the state in {} ms: {}",
                    Duration.ofNanos(System.nanoTime() - began).toMillis(),
                    comparison.lines());
        }
    }

    private ProgramGraph describe(StreamGraph graph, ClassLoader classes) throws IOException {
        return GraphReader.read(graph, ProgramDigest.of(config, command), classes);
    }

    /** Null: none was saved, or it cannot be read. */
    private static ProgramGraph savedGraph(String snapshot) {
        try {
            return GraphStore.read(snapshot);
        } catch (IOException e) {
            LOG.warn("The graph of the run that wrote {} cannot be read", snapshot, e);
            return null;
        }
    }

    /** Each state that does not continue gets the edition of this run, which a repeated start computes again. */
    private void save(ProgramGraph graph, Map<Operator, String> continued) {
        try {
            if (graph != null) {
                String checkpoints = config.get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
                String ofThisRun = Digest.of(checkpoints);
                graph.operators.forEach(operator -> operator.edition = continued.getOrDefault(operator, ofThisRun));
                GraphStore.write(checkpoints, graph);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("The graph of this run was not saved, so the next change cannot be compared with it", e);
        }
    }

    /** The same program needs no headers, so a restart reads none. */
    private static List<Held> held(
            CheckpointMetadata metadata,
            ProgramGraph before,
            ProgramGraph now,
            ClassLoader classes,
            Duration patience) {
        boolean sameProgram = before != null && before.isSameProgram(now);
        List<Held> held = new ArrayList<>();
        Map<Held, CompletableFuture<StateHeaders>> reading = new HashMap<>();
        for (OperatorState state : metadata.getOperatorStates()) {
            if (SnapshotView.hasState(state) || state.isFullyFinished()) {
                Held next = new Held(state, before);
                held.add(next);
                if (!sameProgram) {
                    reading.put(next, StateHeaders.read(state, classes));
                }
            }
        }
        long deadline = System.nanoTime() + patience.toNanos();
        reading.forEach((state, headers) -> state.headers = StateHeaders.await(headers, deadline));
        return held;
    }

    /** The snapshot itself if Flink, which goes by ids, would restore just what the comparison has decided. */
    private static String pathToRestore(
            String snapshot, CheckpointMetadata metadata, Comparison comparison, ProgramGraph now) throws IOException {
        Map<String, String> ids = comparison.restoredIds();
        Set<String> taken = new HashSet<>();
        for (Operator operator : now.operators) {
            taken.addAll(List.of(operator.id, operator.uidHash));
        }
        List<OperatorState> differing = new ArrayList<>();
        for (OperatorState state : metadata.getOperatorStates()) {
            String id = state.getOperatorID().toHexString();
            boolean counts = SnapshotView.hasState(state) || state.isFullyFinished();
            if (counts && !Objects.equals(ids.get(id), taken.contains(id) ? id : null)) {
                differing.add(state);
            }
        }
        if (differing.isEmpty()) {
            return snapshot;
        }
        if (differing.stream().anyMatch(SnapshotView::hasRowsInFlight)) {
            throw new StateRefused(
                    "the checkpoint has rows in flight between operators that change; start from a savepoint",
                    comparison.id(),
                    List.of());
        }
        return SnapshotView.write(snapshot, metadata, ids);
    }
}
