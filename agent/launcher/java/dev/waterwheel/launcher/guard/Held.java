package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.GraphMembers.OPERATOR_NAME;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_UID;

import dev.waterwheel.launcher.Restorable;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.state.StateHeaders;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** What a snapshot holds of one operator. */
public final class Held {
    final String id;

    /** For people. A snapshot of Flink 1 has no names, so the saved graph gives it. */
    final String label;

    final long bytes;

    /** False: the operator is new, or has read all its input and will not run again. */
    final boolean hasState;

    final boolean fromFlink1;

    /** Null: the run that wrote the snapshot saved no graph. */
    public final ProgramGraph.Operator writer;

    /** What the coordinator of a source has saved; null: nothing. */
    final byte[] coordinator;

    public StateHeaders headers = StateHeaders.notRead("its state was not read");

    Held(OperatorState state, ProgramGraph before) {
        id = state.getOperatorID().toHexString();
        writer = before == null ? null : before.operator(id);
        label = writer != null ? writer.label : label(state);
        coordinator = state.getCoordinatorState() == null
                ? null
                : state.getCoordinatorState().getData();
        bytes = state.getStateSize();
        hasState = SnapshotView.hasState(state);
        fromFlink1 = Restorable.isFromFlink1(state);
    }

    /** Stands for the state that a new operator lacks. */
    Held(ProgramGraph.Operator lacking) {
        id = "";
        writer = null;
        label = lacking.label;
        coordinator = null;
        bytes = 0;
        hasState = false;
        fromFlink1 = false;
    }

    private static String label(OperatorState state) {
        Object name = OPERATOR_NAME.ofAny(state);
        Object uid = OPERATOR_UID.ofAny(state);
        if (name == null) {
            return "operator " + state.getOperatorID().toHexString();
        }
        return name + (uid == null ? "" : " (uid " + uid + ")");
    }
}
