package dev.waterwheel.launcher.stop;

import java.io.IOException;

/** A job must not start from its snapshot. The agent reads the message, which follows flink/testdata/stop.json. */
public final class OtherFormat extends IOException {
    private static final long serialVersionUID = 1;

    OtherFormat(String obstacle) {
        super("This version needs a canonical savepoint to get all state of the job [format " + obstacle + "]");
    }
}
