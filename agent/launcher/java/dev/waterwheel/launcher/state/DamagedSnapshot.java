package dev.waterwheel.launcher.state;

import java.io.IOException;

/**
 * The storage gave a snapshot's _metadata, and Flink cannot parse it. The agent knows this by the message, and reads its end:
 * both follow flink/testdata/damaged.json.
 */
public final class DamagedSnapshot extends IOException {
    private static final long serialVersionUID = 1;

    /** Takes no cause, since the agent would explain the failure by that. */
    DamagedSnapshot(String message) {
        super(message);
    }

    /** The same, with the number of the newest sound checkpoint before the damaged one. */
    public DamagedSnapshot after(long checkpoint) {
        return new DamagedSnapshot(getMessage() + "; the checkpoint before it is chk-" + checkpoint);
    }
}
