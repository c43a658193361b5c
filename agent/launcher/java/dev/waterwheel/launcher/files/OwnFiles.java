package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.SHARED_DIRECTORY;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.runtime.state.filesystem.FileStateHandle;
import org.apache.flink.runtime.state.filesystem.FsCheckpointStorageAccess;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;

/**
 * Where a run keeps the files of RocksDB: in JOB/files/tT-rR, apart from its own directory. An older agent deletes only the
 * directories of runs, so it cannot delete a file that a later run has borrowed.
 */
public final class OwnFiles {
    private static final Pattern RUN = Pattern.compile("(.*)/(t[0-9]{1,9})/(r[0-9]{1,10})/checkpoints");

    private final Path checkpoints;
    private final Path own;

    /** Takes the directory that the agent has named for the run's checkpoints. */
    public OwnFiles(String checkpoints) {
        Matcher run = RUN.matcher(checkpoints);
        if (!run.matches()) {
            throw new IllegalArgumentException(checkpoints + " is not the directory of a run's checkpoints");
        }
        this.checkpoints = new Path(checkpoints);
        own = new Path(run.group(1) + "/files/" + run.group(2) + "-" + run.group(3));
    }

    /** Has a task write its files here, unless its program has chosen another storage. */
    void redirect(Object storage) {
        Object shared = SHARED_DIRECTORY.ofAny(storage);
        boolean isOfRun = storage.getClass() == FsCheckpointStorageAccess.class
                && shared instanceof Path
                && checkpoints.equals(((Path) shared).getParent().getParent());
        if (isOfRun) {
            SHARED_DIRECTORY.set(storage, own);
        }
    }

    /** Whether all keyed state is incremental, and has no file outside those of this job. A savepoint never has. */
    boolean canBorrow(Collection<KeyedStateHandle> handles) {
        return handles.stream()
                .allMatch(handle -> handle.getClass() == IncrementalRemoteKeyedStateHandle.class
                        && ((IncrementalRemoteKeyedStateHandle) handle)
                                .getSharedState().stream().allMatch(file -> isOfJob(file.getHandle())));
    }

    /** Small files stand in the checkpoint itself. */
    private boolean isOfJob(StreamStateHandle file) {
        if (file.getClass() != FileStateHandle.class) {
            return file instanceof ByteStreamStateHandle;
        }
        Path ofRun = ((FileStateHandle) file).getFilePath().getParent();
        return ofRun != null && own.getParent().equals(ofRun.getParent());
    }

    static List<KeyedStateHandle> keyedStateOf(Collection<OperatorState> operators) {
        List<KeyedStateHandle> handles = new ArrayList<>();
        operators.forEach(
                operator -> operator.getStates().forEach(task -> handles.addAll(task.getManagedKeyedState())));
        return handles;
    }
}
