package dev.waterwheel.launcher.connectors;

import org.apache.flink.runtime.checkpoint.OperatorState;

/** What Flink has restored one source from. */
public final class Restore {
    /** Null: the source has no state. */
    public final OperatorState saved;

    /** The number of the snapshot; 0: there is none. */
    public final long checkpoint;

    /** Whether the run began with this snapshot. */
    public final boolean isFirst;

    Restore(OperatorState saved, long checkpoint, boolean isFirst) {
        this.saved = saved;
        this.checkpoint = checkpoint;
        this.isFirst = isFirst;
    }
}
