package dev.waterwheel.launcher;

import dev.waterwheel.launcher.state.Sweep;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * Deletes parts of a job's state storage, by the names that {@link Stored} gave, and then does a {@link Sweep}. Takes the directory
 * of the job, then the names, if any. The answer says whether the sweep is unfinished. See flink/testdata/retention.json.
 */
public final class Delete {
    private static final String NAME = "savepoints/[A-Za-z0-9][A-Za-z0-9-]*|t[0-9]+/r[0-9]+";
    private static final long BUDGET_MILLIS = 30_000;

    private Delete() {}

    public static void main(String[] args) throws Exception {
        Answer.give(parts(new Path(args[0]), Arrays.asList(args).subList(1, args.length), BUDGET_MILLIS));
    }

    static Map<String, Object> parts(Path job, List<String> names, long budgetMillis) throws IOException {
        for (String name : names) {
            if (!name.matches(NAME)) {
                throw new IllegalArgumentException("no part of a job's state storage: " + name);
            }
        }
        Sweep sweep = Sweep.plan(job, names);
        long end = System.currentTimeMillis() + budgetMillis;
        for (String name : names) {
            Path part = new Path(job, name);
            invalidate(part);
            Storage.delete(part);
        }
        return Map.of("deleted", names.size(), "unfinished", !sweep.run(end));
    }

    /** What is deleted in part must not look complete. */
    private static void invalidate(Path directory) throws IOException {
        for (FileStatus below : Storage.list(directory)) {
            Path path = below.getPath();
            if (below.isDir()
                    && !path.getName().equals("shared")
                    && !path.getName().equals("taskowned")) {
                invalidate(path);
            } else if (path.getName().equals(Snapshots.COMPLETE)) {
                Storage.delete(path);
            }
        }
    }
}
