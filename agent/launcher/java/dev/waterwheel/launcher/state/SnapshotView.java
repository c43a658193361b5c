package dev.waterwheel.launcher.state;

import static dev.waterwheel.internals.GraphMembers.OPERATOR_ID;

import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;
import org.apache.flink.util.StringUtils;

/**
 * Lets a job start from a snapshot without some of its state, or with state under other ids. It writes a second file of
 * metadata beside _metadata. Flink takes the path of such a file, and reports its directory as the restored snapshot. The
 * snapshot stays whole, and later ones have the ids that Flink itself gives the program.
 */
public final class SnapshotView {
    private SnapshotView() {}

    /**
     * The states of a view, by their ids in it. The ids say under which id each state is restored; the others are left out.
     * Operators without state stay, unless their id is taken.
     */
    public static Map<String, OperatorState> statesOf(CheckpointMetadata metadata, Map<String, String> ids) {
        Map<String, OperatorState> states = new LinkedHashMap<>();
        for (OperatorState state : metadata.getOperatorStates()) {
            String id = state.getOperatorID().toHexString();
            if (ids.containsKey(id)) {
                states.put(ids.get(id), state);
            } else if (!hasState(state) && !state.isFullyFinished() && !ids.containsValue(id)) {
                states.put(id, state);
            }
        }
        return states;
    }

    /** Returns the path to start from. Takes the same ids as {@link #statesOf}. */
    public static String write(String snapshot, CheckpointMetadata metadata, Map<String, String> ids)
            throws IOException {
        Map<String, OperatorState> states = statesOf(metadata, ids);
        // The constructor of a state differs between versions of Flink.
        states.forEach((id, state) -> OPERATOR_ID.set(state, new OperatorID(StringUtils.hexStringToByte(id))));
        CheckpointMetadata view = new CheckpointMetadata(
                metadata.getCheckpointId(),
                states.values(),
                metadata.getMasterStates(),
                metadata.getCheckpointProperties());
        return writeBeside(snapshot, view, Digest.of(new TreeMap<>(ids)));
    }

    /** Returns the path to start from. The name tells the view from others of the snapshot. */
    public static String writeBeside(String snapshot, CheckpointMetadata view, String name) throws IOException {
        Path directory = new Path(AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(snapshot)
                .getExternalPointer());
        Path file = new Path(directory, Snapshots.COMPLETE + "-" + name);
        try (OutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.OVERWRITE)) {
            Metadata.write(view, out);
        } catch (IOException e) {
            throw new IOException(
                    "The change of state needs a file beside the snapshot, and " + file + " cannot be written", e);
        }
        return file.toString();
    }

    /** Rows between two operators of an unaligned checkpoint fit only the graph that wrote them. */
    public static boolean hasRowsInFlight(OperatorState state) {
        return state.getStates().stream()
                .anyMatch(subtask -> subtask.getInputChannelState().hasState()
                        || subtask.getResultSubpartitionState().hasState());
    }

    public static boolean hasState(OperatorState state) {
        return state.getCoordinatorState() != null
                || state.getStates().stream().anyMatch(OperatorSubtaskState::hasState);
    }
}
