package dev.waterwheel.launcher.files;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle.HandleAndLocalPath;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.filesystem.FileStateHandle;

/** A file of RocksDB in the state storage. It never changes, so its path stands for its content. */
final class StateFile implements Serializable {
    private static final long serialVersionUID = 1L;

    final Path path;
    final long bytes;

    /** Where the task that took the checkpoint has it for local recovery, below its own directory. */
    final String localPath;

    StateFile(Path path, long bytes, String localPath) {
        this.path = path;
        this.bytes = bytes;
        this.localPath = localPath;
    }

    /** Null: the file stands in the checkpoint itself. */
    static StateFile of(IncrementalRemoteKeyedStateHandle state, HandleAndLocalPath file) {
        if (!(file.getHandle() instanceof FileStateHandle)) {
            return null;
        }
        String backend = state.getBackendIdentifier().toString().replace("-", "");
        return new StateFile(
                ((FileStateHandle) file.getHandle()).getFilePath(),
                file.getStateSize(),
                "chk_" + state.getCheckpointId() + "/" + backend + "/" + file.getLocalPath());
    }

    static List<StateFile> allOf(IncrementalRemoteKeyedStateHandle state) {
        List<StateFile> all = new ArrayList<>();
        for (HandleAndLocalPath shared : state.getSharedState()) {
            StateFile file = of(state, shared);
            if (file != null) {
                all.add(file);
            }
        }
        return all;
    }
}
