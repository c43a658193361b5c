package dev.waterwheel.launcher.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.slf4j.LoggerFactory;

/**
 * The directory "commits" in a job's state storage: the last transactions that each task of a Kafka sink committed before it ended.
 * A line proves a commit after the broker has forgotten it. A missing line proves nothing, so a failure here costs only a warning.
 */
final class CommitRecord implements Serializable {
    private static final long serialVersionUID = 1L;

    static final int MOST_LINES = 4096;
    private static final int MOST_BYTES = 64 * MOST_LINES;

    /** The job is down while its tasks end. */
    private static final int WRITE_SECONDS = 5;

    private static final int READ_SECONDS = 30;
    private static final String EXPORTED = "_commits";
    private static final Pattern IN_JOB = Pattern.compile("(.*)/(?:t\\d+/r\\d+/checkpoints|savepoints)(?:/.*)?");
    private static final Pattern IN_RUN =
            Pattern.compile(".*/(?:(t\\d+)/(r\\d+)/checkpoints|savepoints/(t\\d+)-(r\\d+)-[^/]+)(?:/.*)?");

    private final String checkpoints;
    private final String origin;

    /** Takes the directory of a run's checkpoints, and the snapshot that it starts from. Each can be null. */
    CommitRecord(String checkpoints, String origin) {
        this.checkpoints = checkpoints;
        this.origin = origin;
    }

    /** Takes the id of a committer's operator, and transactions whose commit the broker has confirmed, the oldest first. */
    void add(String operator, Collection<Transaction> committed) {
        Map<String, List<String>> byFile = new HashMap<>();
        committed.forEach(one ->
                byFile.computeIfAbsent(one.fileName, name -> new ArrayList<>()).add(one.line));
        // The signature comes last, so that it outlasts these lines. A file takes each line once.
        committed.forEach(one -> byFile.get(one.fileName).add(one.signature(runOf(checkpoints), operator)));
        within(WRITE_SECONDS, "The last commits of this sink were not recorded", () -> {
            for (Path directory : directoryOfJob(checkpoints)) {
                for (Map.Entry<String, List<String>> file : byFile.entrySet()) {
                    append(new Path(directory, file.getKey()), file.getValue());
                }
            }
            return true;
        });
    }

    /** Also asks the job that wrote the snapshot: after an undelete, that is another one. */
    boolean has(Transaction transaction) {
        return within(READ_SECONDS, "The record of commits cannot be read", () -> {
            Set<Path> directories = new LinkedHashSet<>(directoryOfJob(checkpoints));
            if (origin != null) {
                directories.add(new Path(origin.replaceFirst("/_metadata$", ""), EXPORTED));
                directories.addAll(directoryOfJob(origin));
            }
            for (Path directory : directories) {
                if (linesOf(new Path(directory, transaction.fileName)).contains(transaction.line)) {
                    return true;
                }
            }
            return false;
        });
    }

    /** Gives the copy of a snapshot the record of its job. */
    static void export(Path snapshot, Path copy) throws IOException {
        for (Path directory : directoryOfJob(snapshot.toString())) {
            for (FileStatus file : Storage.list(directory)) {
                append(new Path(copy, EXPORTED + "/" + file.getPath().getName()), linesOf(file.getPath()));
            }
        }
    }

    /** The lines of each file that the job of a snapshot has. */
    static List<List<String>> filesOf(String snapshot) throws IOException {
        List<List<String>> files = new ArrayList<>();
        for (Path directory : directoryOfJob(snapshot)) {
            for (FileStatus file : Storage.list(directory)) {
                files.add(linesOf(file.getPath()));
            }
        }
        return files;
    }

    /** The term and the run in the path of checkpoints or of a snapshot. It is empty for any other path. */
    static String runOf(String path) {
        Matcher run = IN_RUN.matcher(String.valueOf(path));
        return run.matches() ? run.replaceFirst("$1$3-$2$4") : "";
    }

    private static void append(Path file, List<String> added) throws IOException {
        Set<String> lines = new LinkedHashSet<>(linesOf(file));
        if (lines.addAll(added)) {
            List<String> newest = new ArrayList<>(lines).subList(Math.max(lines.size() - MOST_LINES, 0), lines.size());
            Storage.write(file, (String.join("\n", newest) + "\n").getBytes(UTF_8));
        }
    }

    /** Leaves out a line without its end, which could read as another epoch. */
    private static List<String> linesOf(Path file) throws IOException {
        byte[] bytes = Storage.read(file, MOST_BYTES);
        if (bytes == null) {
            return List.of();
        }
        List<String> parts = List.of(new String(bytes, UTF_8).split("\n", -1));
        return parts.subList(0, parts.size() - 1);
    }

    /** Empty: the path is not in the state storage of a job. */
    private static List<Path> directoryOfJob(String path) throws IOException {
        Matcher job = IN_JOB.matcher(String.valueOf(path));
        if (!job.matches()) {
            return List.of();
        }
        Path directory = new Path(job.group(1) + "/commits");
        return List.of(EntropyInjector.removeEntropyMarkerIfPresent(directory.getFileSystem(), directory));
    }

    /** False after a failure. A storage that hangs must not hold a task: Flink would end the whole TaskManager. */
    private static boolean within(int seconds, String warning, Callable<Boolean> work) {
        FutureTask<Boolean> task = new FutureTask<>(work);
        Storage.newThread(task, "waterwheel-commits").start();
        try {
            return task.get(seconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            task.cancel(true);
            LoggerFactory.getLogger(CommitRecord.class).warn(warning, e);
        }
        return false;
    }
}
