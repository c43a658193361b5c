package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.input.RunPast;
import dev.waterwheel.launcher.input.SourcePast;
import java.io.IOException;
import java.util.Map;

/** The past of a source while its job runs. It holds no object of the job's classes. */
public final class WatchedPast {
    public final SourcePast source;

    private final String prefix;
    private final RunPast run;
    private final String checkpoints;

    WatchedPast(SourcePast source, String prefix, RunPast run, String checkpoints) {
        this.source = source;
        this.prefix = prefix;
        this.run = run;
        this.checkpoints = checkpoints;
    }

    Map<String, Object> describe() {
        return source.describe(prefix);
    }

    /** The start does not wait for the answer of the source's system, so this fact comes after the past was saved. */
    public void noteBeginningAfterRetention() throws IOException {
        source.began = SourcePast.AFTER_RETENTION;
        run.write(checkpoints);
    }
}
