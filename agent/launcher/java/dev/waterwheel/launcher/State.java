package dev.waterwheel.launcher;

import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.OperatorIDPair;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.CompletedCheckpointStorageLocation;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** Compares the state of a snapshot with the operators of a program, as Flink does when it restores. */
final class State {
    private static final int TRIES = 3;

    private State() {}

    /** What cannot be read is said under "unknown", and is no reason to refuse the program. */
    static Map<String, Object> compare(String snapshot, StreamGraph graph, ClassLoader classes) {
        Map<String, Object> answer = new LinkedHashMap<>();
        try {
            answer.put("lost", lost(read(snapshot, classes), graph, classes));
        } catch (Exception | LinkageError e) {
            answer.put("unknown", String.valueOf(e));
        }
        return answer;
    }

    /** Empty if the snapshot can be read. */
    static String whyUnreadable(String snapshot, ClassLoader classes) {
        try {
            read(snapshot, classes);
            return "";
        } catch (IOException | RuntimeException e) {
            return String.valueOf(e);
        }
    }

    private static List<Map<String, Object>> lost(CheckpointMetadata snapshot, StreamGraph graph, ClassLoader classes) {
        Set<OperatorID> known = new HashSet<>();
        for (JobVertex vertex : graph.getJobGraph(classes, new JobID()).getVertices()) {
            for (OperatorIDPair pair : vertex.getOperatorIDs()) {
                known.add(pair.getGeneratedOperatorID());
                pair.getUserDefinedOperatorID().ifPresent(known::add);
            }
        }
        List<Map<String, Object>> lost = new ArrayList<>();
        for (OperatorState state : snapshot.getOperatorStates()) {
            if (!known.contains(state.getOperatorID()) && hasState(state)) {
                lost.add(Map.of("name", text(state, "getOperatorName"), "uid", text(state, "getOperatorUid"), "bytes", state.getStateSize()));
            }
        }
        return lost;
    }

    private static boolean hasState(OperatorState state) {
        return state.getCoordinatorState() != null || state.getStates().stream().anyMatch(OperatorSubtaskState::hasState);
    }

    /** Flink 1.20 writes neither names nor uids. */
    private static String text(OperatorState state, String getter) {
        try {
            Optional<?> value = (Optional<?>) OperatorState.class.getMethod(getter).invoke(state);
            return value.map(Object::toString).orElse("");
        } catch (ReflectiveOperationException e) {
            return "";
        }
    }

    /**
     * Reads a snapshot. Flink deletes old checkpoints of a job that runs: then the newest beside it counts. The runner of SQL
     * calls this method by its name.
     */
    private static CheckpointMetadata read(String snapshot, ClassLoader classes) throws IOException {
        String path = snapshot;
        for (int tries = 1; ; tries++) {
            try {
                CompletedCheckpointStorageLocation location = AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(path);
                try (DataInputStream in = new DataInputStream(location.getMetadataHandle().openInputStream())) {
                    return Checkpoints.loadCheckpointMetadata(in, classes, path);
                }
            } catch (FileNotFoundException e) {
                String newest = newestBeside(new Path(snapshot));
                if (newest == null || tries == TRIES) {
                    throw e;
                }
                path = newest;
            }
        }
    }

    private static String newestBeside(Path checkpoint) throws IOException {
        Path newest = Snapshots.number(checkpoint) < 0 ? null : Snapshots.newestCheckpoint(checkpoint.getParent());
        return newest == null ? null : newest.toString();
    }
}
