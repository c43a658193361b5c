package dev.waterwheel.sql.connectors.files;

import static dev.waterwheel.internals.ConnectorMembers.FILE_ENUMERATOR;
import static dev.waterwheel.internals.ConnectorMembers.INPUT_PATHS;
import static dev.waterwheel.internals.GraphMembers.REPLAYED_SOURCE;

import dev.waterwheel.sql.connectors.Past;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.connector.file.src.AbstractFileSource;
import org.apache.flink.connector.file.src.FileSourceSplitSerializer;
import org.apache.flink.connector.file.src.PendingSplitsCheckpoint;
import org.apache.flink.connector.file.src.PendingSplitsCheckpointSerializer;
import org.apache.flink.connector.file.src.enumerate.FileEnumerator;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Compares the files of a table with those that the job has read. */
final class FilesPast {
    private FilesPast() {}

    static Past ask(StreamNode node, List<OperatorState> readers) throws IOException {
        Object found = REPLAYED_SOURCE.ofAny(node.getOperatorFactory());
        if (!(found instanceof AbstractFileSource)) { // a table with partitions that has none
            return new Past(Past.Kind.TABLE);
        }
        AbstractFileSource<?, ?> source = (AbstractFileSource<?, ?>) found;
        Map<Path, Long> times = new HashMap<>();
        FILE_ENUMERATOR
                .<FileEnumerator.Provider>get(source)
                .create()
                .enumerateSplits(INPUT_PATHS.get(source), 1)
                .forEach(split -> times.put(split.path(), split.fileModificationTime()));
        Past past = new Past(source.getContinuousEnumerationSettings() == null ? Past.Kind.TABLE : Past.Kind.FILES);
        past.newestFile = times.values().stream().max(Long::compare).orElse(0L);
        if (Set.copyOf(times.values()).size() < times.size()) {
            past.disorder = "has files with the same time";
        } else if (times.size() > 1 && node.getParallelism() > 1) {
            past.disorder = "reads " + node.getParallelism() + " files at once";
        }
        Set<Path> gone = new HashSet<>();
        for (OperatorState reader : readers) {
            gone.addAll(
                    restore(source.getEnumeratorCheckpointSerializer(), reader).getAlreadyProcessedPaths());
        }
        gone.removeAll(times.keySet());
        past.gone = gone.isEmpty()
                ? ""
                : "its directory has lost " + Past.count(gone.size(), "file") + " that the job has read";
        return past;
    }

    /** Whether the source has listed its directory, no file waits, and no reader has one. */
    static boolean hasReadAll(OperatorState state) {
        boolean reads = state.getStates().stream()
                .flatMap(task -> task.getManagedOperatorState().stream())
                .flatMap(handle -> handle.getStateNameToPartitionOffsets().values().stream())
                .anyMatch(splits -> splits.getOffsets().length > 0);
        try {
            PendingSplitsCheckpoint<?> files =
                    restore(new PendingSplitsCheckpointSerializer<>(FileSourceSplitSerializer.INSTANCE), state);
            return !reads
                    && files.getSplits().isEmpty()
                    && !files.getAlreadyProcessedPaths().isEmpty();
        } catch (IOException e) { // Flink reports that when it restores the state
            return false;
        }
    }

    /** A run without a snapshot does not tell. The start asks again, and has one. */
    private static PendingSplitsCheckpoint<?> restore(
            SimpleVersionedSerializer<? extends PendingSplitsCheckpoint<?>> serializer, OperatorState state)
            throws IOException {
        if (state.getCoordinatorState() == null || state.getCoordinatorState().getStateSize() == 0) {
            return PendingSplitsCheckpoint.fromCollectionSnapshot(List.of());
        }
        ByteBuffer saved = ByteBuffer.wrap(state.getCoordinatorState().getData());
        int version = saved.position(Integer.BYTES).getInt(); // behind that of the coordinator
        byte[] ofEnumerator = new byte[saved.getInt()];
        saved.get(ofEnumerator);
        return serializer.deserialize(version, ofEnumerator);
    }
}
