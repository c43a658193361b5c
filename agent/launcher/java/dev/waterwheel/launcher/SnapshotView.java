package dev.waterwheel.launcher;

import static dev.waterwheel.internals.GraphMembers.OPERATOR_ID;

import dev.waterwheel.launcher.state.Metadata;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;
import org.apache.flink.util.StringUtils;

/**
 * Lets a job start from a snapshot without some of its state, or with state under other ids. It writes a second file of
 * metadata beside _metadata. Flink takes the path of such a file, and reports its directory as the restored snapshot. The
 * snapshot stays whole, and later ones have the ids that Flink itself gives the program.
 */
final class SnapshotView {
    private SnapshotView() {}

    /**
     * Returns the path to start from. The ids say under which id each state is restored; the others are left out. Operators
     * without state stay, unless their id is taken.
     */
    static String write(String snapshot, CheckpointMetadata metadata, Map<String, String> ids) throws IOException {
        List<OperatorState> states = new ArrayList<>();
        for (OperatorState state : metadata.getOperatorStates()) {
            String id = state.getOperatorID().toHexString();
            if (ids.containsKey(id)) {
                // Its constructor differs between versions of Flink.
                OPERATOR_ID.set(state, new OperatorID(StringUtils.hexStringToByte(ids.get(id))));
                states.add(state);
            } else if (!Held.hasState(state) && !state.isFullyFinished() && !ids.containsValue(id)) {
                states.add(state);
            }
        }
        Path directory = new Path(AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(snapshot)
                .getExternalPointer());
        Path file = new Path(directory, Snapshots.COMPLETE + "-" + Digest.of(new TreeMap<>(ids)));
        try (OutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.OVERWRITE)) {
            Metadata.write(
                    new CheckpointMetadata(
                            metadata.getCheckpointId(),
                            states,
                            metadata.getMasterStates(),
                            metadata.getCheckpointProperties()),
                    out);
        } catch (IOException e) {
            throw new IOException(
                    "The change of state needs a file beside the snapshot, and " + file + " cannot be written", e);
        }
        return file.toString();
    }

    /** Rows between two operators of an unaligned checkpoint fit only the graph that wrote them. */
    static boolean hasRowsInFlight(OperatorState state) {
        return state.getStates().stream()
                .anyMatch(subtask -> subtask.getInputChannelState().hasState()
                        || subtask.getResultSubpartitionState().hasState());
    }
}
