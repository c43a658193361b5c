package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.core.fs.Path;

/** Deletes the whole directory of a job that has ended, for a rehearsal. Takes that directory; the answer is empty. */
public final class Purge {
    private static final String JOB_UID = "[0-9a-f]{32}";
    private static final int TRIES = 5;
    private static final long QUIET_MILLIS = 2_000;

    private Purge() {}

    public static void main(String[] args) throws Exception {
        purge(new Path(args[0]), QUIET_MILLIS);
        Answer.give(Map.of());
    }

    /** Flink still writes and deletes for a moment after a job's end. So this returns only if the directory stays away. */
    static void purge(Path job, long quietMillis) throws IOException, InterruptedException {
        if (!job.getName().matches(JOB_UID)) {
            throw new IllegalArgumentException("not the directory of a job: " + job);
        }
        IOException lastError = new IOException(job + " is still being written");
        for (int i = 0; i < TRIES; i++) {
            try {
                Storage.delete(job);
            } catch (IOException e) {
                lastError = e;
            }
            Thread.sleep(quietMillis);
            if (Storage.list(job).length == 0) {
                return;
            }
        }
        throw lastError;
    }
}
