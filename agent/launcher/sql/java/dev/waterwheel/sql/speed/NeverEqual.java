package dev.waterwheel.sql.speed;

import static dev.waterwheel.internals.GraphMembers.BATCH_FUNCTION;
import static dev.waterwheel.internals.GraphMembers.ROW_COMPARISON;

import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.table.runtime.generated.GeneratedRecordEqualiser;
import org.apache.flink.table.runtime.generated.RecordEqualiser;

/** Makes an operator write each key that its batch has had. Flink leaves out those whose result is the same as before the batch. */
public final class NeverEqual extends GeneratedRecordEqualiser {
    private static final long serialVersionUID = 1;

    private NeverEqual() {
        super("NeverEqual", "", new Object[0]);
    }

    /** Takes an operator with state that works in batches. */
    public static void install(StreamNode operator) {
        ROW_COMPARISON.set(BATCH_FUNCTION.get(operator.getOperator()), new NeverEqual());
    }

    @Override
    public RecordEqualiser newInstance(ClassLoader classes) {
        return (before, after) -> false;
    }
}
