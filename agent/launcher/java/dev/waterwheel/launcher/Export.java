package dev.waterwheel.launcher;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.guard.GraphStore;
import dev.waterwheel.launcher.input.RunPast;
import dev.waterwheel.launcher.state.Copies;
import dev.waterwheel.launcher.state.Relocation;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.IOUtils;
import org.apache.flink.util.function.SupplierWithException;
import org.apache.flink.util.function.ThrowingRunnable;

/**
 * Copies a snapshot with all its files to another directory. Takes the directory of a savepoint or the _metadata of a checkpoint,
 * and the target. Older versions of this tool fail for the latter: they would copy a checkpoint without its files.
 *
 * <p>A large one takes several calls: each continues where the one before ended, and the last one answers that it is done. A
 * directory that holds another snapshot is left as it is, and the answer is "occupied". See flink/testdata/retention.json.
 */
public final class Export {
    private static final long BUDGET_MILLIS = 30_000;
    private static final long WAIT_MILLIS = 40_000;
    private static final int BUFFER = 1 << 20;
    private static final Map<String, Object> UNFINISHED = Map.of("done", false);
    private static final Map<String, Object> OCCUPIED = Map.of("occupied", true);
    private static final Copies<Map<String, Object>> COPIES = new Copies<>();

    private Export() {}

    private interface Content extends SupplierWithException<InputStream, IOException> {}

    /** Writes the files that go with the state. */
    private interface Companions extends ThrowingRunnable<IOException> {}

    public static void main(String[] args) throws Exception {
        Answer.give(snapshot(new Path(args[0]), new Path(args[1])));
    }

    static Map<String, Object> snapshot(Path from, Path to) throws Exception {
        boolean isCheckpoint = from.getName().equals(Snapshots.COMPLETE);
        return COPIES.await(
                        from + "\n" + to,
                        () -> isCheckpoint ? checkpoint(from.getParent(), to, BUDGET_MILLIS) : savepoint(from, to),
                        WAIT_MILLIS)
                .orElse(UNFINISHED);
    }

    public static Map<String, Object> savepoint(Path from, Path to) throws IOException {
        Path metadata = new Path(from, Snapshots.COMPLETE);
        if (!from.getFileSystem().exists(metadata)) {
            throw new FileNotFoundException("There is no complete savepoint at " + from);
        }
        Map<Path, Long> files = new LinkedHashMap<>();
        for (FileStatus file : Storage.list(from)) {
            if (!file.isDir() && !file.getPath().getName().equals(Snapshots.COMPLETE)) {
                files.put(file.getPath(), file.getLen());
            }
        }
        long length = Storage.status(metadata).getLen();
        return export(() -> copyRecords(from, to), files, contentOf(metadata), length, to, BUDGET_MILLIS);
    }

    static Map<String, Object> checkpoint(Path from, Path to, long budgetMillis) throws IOException {
        Relocation relocation;
        try {
            relocation = new Relocation(from);
        } catch (Relocation.Impossible e) {
            return Map.of("refused", e.getMessage());
        }
        return relocate(relocation, () -> copyRecords(from, to), to, budgetMillis);
    }

    /** Exports with one file of text in the place of plan and graph. */
    static Map<String, Object> withText(Relocation state, Path to, String name, String text) throws Exception {
        Path file = new Path(to, name);
        Companions companions = () -> copy(() -> new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), file);
        return COPIES.await(file.toString(), () -> relocate(state, companions, to, BUDGET_MILLIS), WAIT_MILLIS)
                .orElse(UNFINISHED);
    }

    private static Map<String, Object> relocate(
            Relocation relocation, Companions companions, Path to, long budgetMillis) throws IOException {
        Map<Path, Long> files = new LinkedHashMap<>();
        relocation.files().forEach(file -> files.put(file.getFilePath(), file.getStateSize()));
        byte[] metadata = relocation.metadata();
        return export(companions, files, () -> new ByteArrayInputStream(metadata), metadata.length, to, budgetMillis);
    }

    /** Takes the files with their lengths. Each call copies at least one. */
    private static Map<String, Object> export(
            Companions companions,
            Map<Path, Long> files,
            Content metadata,
            long metadataLength,
            Path to,
            long budgetMillis)
            throws IOException {
        Path copied = new Path(to, Snapshots.COMPLETE);
        if (differs(copied, metadata)) {
            return OCCUPIED;
        }
        Map<String, Long> present = new HashMap<>();
        for (FileStatus file : Storage.list(to)) {
            present.put(file.getPath().getName(), file.getLen());
        }
        long end = System.currentTimeMillis() + budgetMillis;
        int count = 0;
        for (Map.Entry<Path, Long> file : files.entrySet()) {
            String name = file.getKey().getName();
            if (file.getValue().equals(present.get(name))) {
                continue; // Flink gives data files random names, so one of the same name and length is the same file
            }
            if (count++ > 0 && System.currentTimeMillis() > end) {
                return UNFINISHED;
            }
            Path target = new Path(to, name);
            copy(contentOf(file.getKey()), target);
            if (target.getFileSystem().getFileStatus(target).getLen() != file.getValue()) {
                throw new IOException(file.getKey() + " is damaged: it must have " + file.getValue() + " bytes");
            }
        }
        if (differs(copied, metadata)) { // another export was faster
            return OCCUPIED;
        }
        companions.run();
        FileStatus complete = Storage.status(copied);
        if (complete == null || complete.getLen() != metadataLength) {
            copy(metadata, copied); // last: without it, nothing takes the copy for complete
        }
        return Map.of("done", true);
    }

    private static void copyRecords(Path snapshot, Path to) throws IOException {
        copyPlanAndGraph(snapshot, to);
        Path past = RunPast.fileOf(snapshot.toString());
        if (past != null) {
            replace(new Path(to, RunPast.EXPORTED), past);
        }
        for (SinkConnector connector : Connectors.SINKS) {
            connector.exportCommits(snapshot, to);
        }
    }

    /** State needs the plan or the graph of the run that wrote it: see {@link GraphStore}, and PlanStore in the runner of SQL. */
    private static void copyPlanAndGraph(Path snapshot, Path to) throws IOException {
        Path planCopy = new Path(to, "_plan.json");
        Path graph = GraphStore.fileOf(snapshot.toString());
        if (graph == null) {
            Storage.delete(planCopy); // of an export that was interrupted
            return;
        }
        replace(planCopy, new Path(graph.getParent().getParent(), "plans/" + graph.getName()));
        replace(new Path(to, GraphStore.EXPORTED), graph);
    }

    private static void replace(Path copy, Path original) throws IOException {
        Storage.delete(copy);
        if (original.getFileSystem().exists(original)) {
            copy(contentOf(original), copy);
        }
    }

    /** Whether a file exists and is neither the original nor its beginning, which an interrupted copy leaves. */
    private static boolean differs(Path file, Content original) throws IOException {
        if (!file.getFileSystem().exists(file)) {
            return false;
        }
        try (InputStream have = contentOf(file).get();
                InputStream want = original.get()) {
            for (byte[] part = have.readNBytes(BUFFER); part.length > 0; part = have.readNBytes(BUFFER)) {
                if (!Arrays.equals(part, want.readNBytes(part.length))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Content contentOf(Path file) {
        return () -> file.getFileSystem().open(file);
    }

    private static void copy(Content content, Path to) throws IOException {
        try (InputStream in = content.get();
                OutputStream out = to.getFileSystem().create(to, FileSystem.WriteMode.OVERWRITE)) {
            IOUtils.copyBytes(in, out, BUFFER, false);
        }
    }
}
