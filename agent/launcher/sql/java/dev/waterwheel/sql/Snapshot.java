package dev.waterwheel.sql;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;

/** The operators of a checkpoint or savepoint. */
final class Snapshot {
    /** By their ids. */
    final Map<String, OperatorState> operators = new TreeMap<>();

    /** Why the snapshot cannot be read; empty: it can. */
    String unreadable = "";

    /** A start fails if the snapshot cannot be read, so that no state is dropped by chance. A missing one is left to Flink to report. */
    static Snapshot read(String path, boolean checking) throws IOException {
        Snapshot snapshot = new Snapshot();
        if (path.isEmpty()) {
            return snapshot;
        }
        try {
            // By name: a shared Flink keeps the launcher of the agent that started it, where this method is not public.
            Object metadata = Reflect.call(Class.forName("dev.waterwheel.launcher.State"), "read", path, Thread.currentThread().getContextClassLoader());
            for (OperatorState state : ((CheckpointMetadata) metadata).getOperatorStates()) {
                snapshot.operators.put(state.getOperatorID().toHexString(), state);
            }
        } catch (ClassNotFoundException | RuntimeException e) {
            if (!checking && !(e.getCause() instanceof FileNotFoundException)) {
                throw new IOException("The snapshot " + path + " cannot be read", e);
            }
            snapshot.unreadable = String.valueOf(e.getCause() == null ? e : e.getCause());
        }
        return snapshot;
    }

    /** Why this Flink cannot restore an operator's state; empty: nothing is known against it. */
    String whyNotRestorable(String id) {
        try {
            return hasState(id) ? Reflect.call(Class.forName("dev.waterwheel.launcher.Restorable"), "whyNot", operators.get(id),
                    Thread.currentThread().getContextClassLoader()) : "";
        } catch (ClassNotFoundException e) { // a shared Flink of an older agent
            return "";
        }
    }

    boolean hasState(String id) {
        OperatorState state = operators.get(id);
        return state != null && (state.getCoordinatorState() != null || state.getStates().stream().anyMatch(OperatorSubtaskState::hasState));
    }

    /** An operator that has read all its input has no state, but must not run again. */
    boolean hasFinished(String id) {
        return operators.containsKey(id) && operators.get(id).isFullyFinished();
    }
}
