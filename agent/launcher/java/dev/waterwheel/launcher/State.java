package dev.waterwheel.launcher;

import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.CompletedCheckpointStorageLocation;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;

/** Reads the metadata of a snapshot. */
final class State {
    private static final int TRIES = 3;

    private static volatile Map.Entry<String, Map<String, Integer>> lastRead = Map.entry("", Map.of());

    private State() {}

    /** Empty if the snapshot can be read. */
    static String whyUnreadable(String snapshot, ClassLoader classes) {
        try {
            read(snapshot, classes);
            return "";
        } catch (IOException | RuntimeException e) {
            return String.valueOf(e);
        }
    }

    /**
     * Reads a snapshot. Flink deletes old checkpoints of a job that runs: then the newest beside it counts. The runner of SQL
     * calls this method by its name.
     */
    static CheckpointMetadata read(String snapshot, ClassLoader classes) throws IOException {
        String path = snapshot;
        for (int tries = 1; ; tries++) {
            try {
                return readExactly(path, classes);
            } catch (FileNotFoundException e) {
                String newest = newestBeside(new Path(snapshot));
                if (newest == null || tries == TRIES) {
                    throw e;
                }
                path = newest;
            }
        }
    }

    static CheckpointMetadata readExactly(String snapshot, ClassLoader classes) throws IOException {
        CompletedCheckpointStorageLocation location = AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(snapshot);
        try (DataInputStream in = new DataInputStream(location.getMetadataHandle().openInputStream())) {
            CheckpointMetadata metadata = Checkpoints.loadCheckpointMetadata(in, classes, snapshot);
            lastRead = Map.entry(snapshot, maxParallelismsIn(metadata));
            return metadata;
        }
    }

    /** By the ids of operators. A start has mostly read its snapshot just before, and the job is down meanwhile. */
    static Map<String, Integer> maxParallelisms(String snapshot, ClassLoader classes) throws IOException {
        Map.Entry<String, Map<String, Integer>> last = lastRead;
        return last.getKey().equals(snapshot) ? last.getValue() : maxParallelismsIn(readExactly(snapshot, classes));
    }

    private static Map<String, Integer> maxParallelismsIn(CheckpointMetadata metadata) {
        Map<String, Integer> all = new HashMap<>();
        metadata.getOperatorStates().forEach(state -> all.put(state.getOperatorID().toHexString(), state.getMaxParallelism()));
        return all;
    }

    private static String newestBeside(Path checkpoint) throws IOException {
        Path newest = Snapshots.number(checkpoint) < 0 ? null : Snapshots.newestCheckpoint(checkpoint.getParent());
        return newest == null ? null : newest.toString();
    }
}
