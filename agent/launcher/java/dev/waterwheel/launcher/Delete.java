package dev.waterwheel.launcher;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/** Deletes parts of a job's state storage, by the names that {@link Stored} gave. Takes the directory of the job, then the names. */
public final class Delete {
    private static final String NAME = "savepoints/[A-Za-z0-9][A-Za-z0-9-]*|t[0-9]+/r[0-9]+";

    private Delete() {}

    public static void main(String[] args) throws Exception {
        for (String name : Arrays.asList(args).subList(1, args.length)) {
            if (!name.matches(NAME)) {
                throw new IllegalArgumentException("no part of a job's state storage: " + name);
            }
            Path part = new Path(args[0], name);
            invalidate(part);
            Storage.delete(part);
        }
        Answer.give(Map.of("deleted", args.length - 1));
    }

    /** What is deleted in part must not look complete. */
    private static void invalidate(Path directory) throws IOException {
        for (FileStatus below : Storage.list(directory)) {
            Path path = below.getPath();
            if (below.isDir() && !path.getName().equals("shared") && !path.getName().equals("taskowned")) {
                invalidate(path);
            } else if (path.getName().equals(Snapshots.COMPLETE)) {
                Storage.delete(path);
            }
        }
    }
}
