package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.GraphMembers.NEW_OPERATOR_STATE;
import static dev.waterwheel.internals.LauncherMembers.READ_SNAPSHOT;
import static dev.waterwheel.internals.LauncherMembers.WHY_NOT_RESTORABLE;

import java.io.DataInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.apache.flink.util.StringUtils;

/** The operators of a checkpoint or savepoint. */
public final class Snapshot {
    /** By their ids. */
    public final Map<String, OperatorState> operators = new TreeMap<>();

    /** Why the snapshot cannot be read; empty: it can. */
    public String unreadable = "";

    /** The run has written none yet, see {@link #expectedOf}. */
    boolean isExpected;

    /** A start fails if the snapshot cannot be read, so that no state is dropped by chance. A missing one is left to Flink to report. */
    public static Snapshot read(String path, boolean checking) throws IOException {
        Snapshot snapshot = new Snapshot();
        if (path.isEmpty()) {
            return snapshot;
        }
        try {
            // By name: a shared Flink keeps the launcher of the agent that started it, where this method is not public.
            Object metadata = READ_SNAPSHOT.call(
                    READ_SNAPSHOT.ownerIn(Snapshot.class.getClassLoader()),
                    path,
                    Thread.currentThread().getContextClassLoader());
            for (OperatorState state : ((CheckpointMetadata) metadata).getOperatorStates()) {
                snapshot.operators.put(state.getOperatorID().toHexString(), state);
            }
        } catch (RuntimeException e) {
            if (!checking && !(e.getCause() instanceof FileNotFoundException)) {
                throw new IOException("The snapshot " + path + " cannot be read", e);
            }
            snapshot.unreadable = String.valueOf(e.getCause() == null ? e : e.getCause());
        }
        return snapshot;
    }

    /** What a snapshot of a plan will have. */
    public static Snapshot expectedOf(Plan plan) {
        Snapshot snapshot = new Snapshot();
        snapshot.isExpected = true;
        for (Plan.Operator operator : plan.operators) {
            OperatorState state = emptyState(new OperatorID(StringUtils.hexStringToByte(operator.id)));
            if (operator.sink ? keepsOutput(operator, plan) : operator.step >= 0) {
                state.setCoordinatorState(new ByteStreamStateHandle(operator.id, new byte[0]));
            }
            snapshot.operators.put(operator.id, state);
        }
        return snapshot;
    }

    /** In doubt, the writer of a topic, path or table has state. */
    private static boolean keepsOutput(Plan.Operator sink, Plan plan) {
        boolean writesSomewhere = sink.feeds.keySet().stream()
                .map(plan.inserts::get)
                .anyMatch(inserts -> inserts == null || !inserts.destination.isEmpty());
        return sink.role.matches(".*(Materializer|Committer).*")
                || writesSomewhere && sink.role.matches(".*(Writer|Compact).*");
    }

    /** Flink 2 takes a name and a uid first. */
    private static OperatorState emptyState(OperatorID id) {
        return NEW_OPERATOR_STATE.parameterTypes(OperatorState.class).length == 3
                ? NEW_OPERATOR_STATE.call(OperatorState.class, id, 1, 128)
                : NEW_OPERATOR_STATE.call(OperatorState.class, null, null, id, 1, 128);
    }

    /** Why this Flink cannot restore an operator's state; empty: nothing is known against it. */
    public String whyNotRestorable(String id) {
        ClassLoader launcher = Snapshot.class.getClassLoader();
        boolean canAsk = WHY_NOT_RESTORABLE.hasOwnerIn(launcher); // not in a shared Flink of an older agent
        if (!canAsk || !hasState(id)) {
            return "";
        }
        return WHY_NOT_RESTORABLE.call(
                WHY_NOT_RESTORABLE.ownerIn(launcher),
                operators.get(id),
                Thread.currentThread().getContextClassLoader());
    }

    /** The bytes of the splits that the readers of a source have; none if the state is compressed. */
    public List<byte[]> splitsOf(String id) throws IOException {
        List<byte[]> splits = new ArrayList<>();
        for (OperatorSubtaskState task :
                hasState(id) ? operators.get(id).getStates() : List.<OperatorSubtaskState>of()) {
            for (OperatorStateHandle handle : task.getManagedOperatorState()) {
                OperatorStateHandle.StateMetaInfo list =
                        handle.getStateNameToPartitionOffsets().get("SourceReaderState");
                try (FSDataInputStream in = handle.openInputStream()) {
                    for (long start : list == null ? new long[0] : list.getOffsets()) {
                        in.seek(start);
                        int length = new DataInputStream(in).readInt();
                        if (length < 0 || start + length > handle.getStateSize()) {
                            return List.of();
                        }
                        splits.add(in.readNBytes(length));
                    }
                }
            }
        }
        return splits;
    }

    public boolean hasState(String id) {
        OperatorState state = operators.get(id);
        return state != null
                && (state.getCoordinatorState() != null
                        || state.getStates().stream().anyMatch(OperatorSubtaskState::hasState));
    }

    /** An unaligned checkpoint can have rows that were between two tasks. They fit only the graph that wrote them. */
    public boolean hasRowsInFlight() {
        return operators.values().stream()
                .flatMap(state -> state.getStates().stream())
                .anyMatch(task -> task.getInputChannelState().hasState()
                        || task.getResultSubpartitionState().hasState());
    }

    /** An operator that has read all its input has no state, but must not run again. */
    public boolean hasFinished(String id) {
        return operators.containsKey(id) && operators.get(id).isFullyFinished();
    }
}
