package dev.waterwheel.launcher.state;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupsStateHandle;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.runtime.state.changelog.ChangelogStateBackendHandle;

/** How a snapshot holds its keyed state. It is read from the snapshot, so it is known whoever wrote that. */
public final class Format {
    /** Begins the name of each state that holds timers. */
    private static final String TIMERS = "_timer_state/";

    private static final int MOST_HEADER_BYTES = 8 << 20;

    /** Of the keyed state. */
    public long bytes;

    private boolean hasFilesOfBackend;
    private boolean isCheckpointOfHeap;

    /** One for each operator whose timers, if it has any, are in the files of its backend. */
    private final List<StreamStateHandle> headers = new ArrayList<>();

    public Format(String snapshot, CheckpointMetadata metadata) {
        // Before Flink 1.17 a checkpoint of RocksDB could have the handles of the heap. No run has such a Flink.
        boolean isCheckpointOfRun = OptionsFile.jobOf(snapshot) != null;
        for (OperatorState operator : metadata.getOperatorStates()) {
            StreamStateHandle header = null;
            for (OperatorSubtaskState task : operator.getStates()) {
                // A checkpoint keeps the timers of the heap in its raw state.
                boolean hasHeapTimers = task.getRawKeyedState().hasState();
                for (KeyedStateHandle handle : task.getManagedKeyedState()) {
                    bytes += handle.getStateSize();
                    isCheckpointOfHeap |= isCheckpointOfRun && handle.getClass() == KeyGroupsStateHandle.class;
                    IncrementalKeyedStateHandle files = filesIn(handle);
                    hasFilesOfBackend |= files != null;
                    if (files != null && !hasHeapTimers) {
                        header = files.getMetaDataStateHandle();
                    }
                }
            }
            if (header != null) {
                headers.add(header);
            }
        }
    }

    /** Null: the state is not in the files of RocksDB or ForSt. */
    private static IncrementalKeyedStateHandle filesIn(KeyedStateHandle handle) {
        if (handle instanceof ChangelogStateBackendHandle) {
            List<KeyedStateHandle> base = ((ChangelogStateBackendHandle) handle).getMaterializedStateHandles();
            return base.isEmpty() ? null : filesIn(base.get(0));
        }
        return handle instanceof IncrementalKeyedStateHandle ? (IncrementalKeyedStateHandle) handle : null;
    }

    /** Why a job is known not to get all state of the snapshot, as flink.SwitchObstacle; empty: nothing is known. */
    public String obstacleTo(StateOptions reader) throws IOException {
        boolean readsOnlyHeap = reader.backend.equals(StateOptions.HASHMAP);
        boolean readsOnlyFiles =
                List.of(StateOptions.ROCKSDB, StateOptions.FORST).contains(reader.backend);
        if (readsOnlyHeap ? hasFilesOfBackend : readsOnlyFiles && isCheckpointOfHeap) {
            return "BackendChanges";
        }
        return reader.heapTimers && hasTimersInFiles() ? "TimersToHeap" : "";
    }

    /** Looks for the name, since only the program's classes can parse a header. */
    private boolean hasTimersInFiles() throws IOException {
        for (StreamStateHandle header : headers) {
            try (InputStream in = header.openInputStream()) {
                if (new String(in.readNBytes(MOST_HEADER_BYTES), StandardCharsets.ISO_8859_1).contains(TIMERS)) {
                    return true;
                }
            }
        }
        return false;
    }
}
