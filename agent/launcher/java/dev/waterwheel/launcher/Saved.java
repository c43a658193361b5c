package dev.waterwheel.launcher;

import java.io.IOException;

/** Ends a job that was stopped with a savepoint, and that Flink is about to restart from before it. The agent knows this class. */
public final class Saved extends IOException {
    private static final long serialVersionUID = 1;

    public Saved() {
        super("The savepoint of the job's stop is complete. The next run continues from it");
    }
}
