package dev.waterwheel.launcher;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.IOUtils;

/**
 * Copies a savepoint, whose files all lie in its own directory, to another one. Takes both. A large one takes several calls:
 * each goes on where the one before ended, and the last one answers that it is done. A directory that holds
 * another snapshot is left as it is, and the answer is "occupied".
 */
public final class Export {
    private static final long BUDGET_MILLIS = 30_000;
    private static final int BUFFER = 1 << 20;

    private Export() {}

    public static void main(String[] args) throws Exception {
        Answer.give(savepoint(new Path(args[0]), new Path(args[1])));
    }

    static Map<String, Boolean> savepoint(Path from, Path to) throws IOException {
        Path copied = new Path(to, Snapshots.COMPLETE);
        Path metadata = new Path(from, Snapshots.COMPLETE);
        if (!from.getFileSystem().exists(metadata)) {
            throw new FileNotFoundException("There is no complete savepoint at " + from);
        }
        if (differs(copied, metadata)) {
            return Map.of("occupied", true);
        }
        long end = System.currentTimeMillis() + BUDGET_MILLIS;
        for (FileStatus file : Storage.list(from)) {
            if (file.isDir() || file.getPath().getName().equals(Snapshots.COMPLETE)) {
                continue;
            }
            if (System.currentTimeMillis() > end) {
                return Map.of("done", false);
            }
            copy(file, new Path(to, file.getPath().getName()));
        }
        if (differs(copied, metadata)) { // another export was faster
            return Map.of("occupied", true);
        }
        copyPlan(from, to);
        copyGraph(from, to);
        copy(metadata.getFileSystem().getFileStatus(metadata), copied); // last: without it, nothing takes the copy for complete
        return Map.of("done", true);
    }

    /** The state of SQL needs the plan of the run that wrote it, see the runner's PlanStore. */
    private static void copyPlan(Path savepoint, Path to) throws IOException {
        Path copy = new Path(to, "_plan.json");
        Path plan = new Path(savepoint.toString().replaceFirst("(.*)/savepoints/(t\\d+-r\\d+)-.*", "$1/plans/$2.json"));
        Storage.delete(copy); // of an export that was interrupted
        if (!plan.equals(savepoint) && plan.getFileSystem().exists(plan)) {
            copy(plan.getFileSystem().getFileStatus(plan), copy);
        }
    }

    /** The same for a jar or Python. */
    private static void copyGraph(Path savepoint, Path to) throws IOException {
        Path copy = new Path(to, GraphStore.EXPORTED);
        Path graph = GraphStore.fileOf(savepoint.toString());
        if (graph != null) {
            Storage.delete(copy);
            if (graph.getFileSystem().exists(graph)) {
                copy(graph.getFileSystem().getFileStatus(graph), copy);
            }
        }
    }

    /** Whether a file exists and is neither the original nor its beginning, which an interrupted copy leaves. */
    private static boolean differs(Path file, Path original) throws IOException {
        if (!file.getFileSystem().exists(file)) {
            return false;
        }
        try (FSDataInputStream have = file.getFileSystem().open(file);
                FSDataInputStream want = original.getFileSystem().open(original)) {
            for (byte[] part = have.readNBytes(BUFFER); part.length > 0; part = have.readNBytes(BUFFER)) {
                if (!Arrays.equals(part, want.readNBytes(part.length))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Flink gives data files random names, so one of the same name and length is the same file. */
    private static void copy(FileStatus file, Path to) throws IOException {
        FileSystem files = to.getFileSystem();
        if (files.exists(to) && files.getFileStatus(to).getLen() == file.getLen()) {
            return;
        }
        try (FSDataInputStream in = file.getPath().getFileSystem().open(file.getPath());
                FSDataOutputStream out = files.create(to, FileSystem.WriteMode.OVERWRITE)) {
            IOUtils.copyBytes(in, out, BUFFER, false);
        }
    }
}
