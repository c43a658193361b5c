package dev.waterwheel.oracle;

import org.apache.flink.table.functions.ScalarFunction;

/** DURING(half, condition) applies a condition during one half of the input, and is true during the other. */
public final class During extends ScalarFunction {
    private static final long serialVersionUID = 1;

    public Boolean eval(Integer half, Boolean condition) {
        if (!Progress.running) {
            throw new IllegalStateException("Not a constant"); // the planner then leaves the call to the job
        }
        return half != Progress.half() || Boolean.TRUE.equals(condition);
    }
}
