package dev.waterwheel.launcher;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * Answers with what lies in a job's state storage and can be deleted alone: each savepoint, and what each run left. Newest
 * first. Takes the directory of the job.
 */
public final class Stored {
    private static final int PARTS = 2000;

    private Stored() {}

    public static void main(String[] args) throws Exception {
        Path job = new Path(args[0]);
        Count count = new Count();
        List<Part> parts = new ArrayList<>();
        for (FileStatus savepoint : Snapshots.list(new Path(job, "savepoints"))) {
            if (savepoint.isDir()) {
                Path path = savepoint.getPath();
                parts.add(new Part("savepoints/" + path.getName(), path, Snapshots.savepoint(path), true, count));
            }
        }
        Set<String> checkpointed = new HashSet<>();
        Map<String, FileStatus[]> voided = new HashMap<>();
        for (FileStatus term : Snapshots.list(job)) {
            if (!term.getPath().getName().matches("t[0-9]+")) {
                continue;
            }
            for (FileStatus run : Snapshots.list(term.getPath())) {
                if (run.getPath().getName().matches("r[0-9]+")) {
                    Path path = run.getPath();
                    String stops = "savepoints/" + term.getPath().getName() + "-" + path.getName();
                    Path checkpoint = newest(path, records -> voided.put(stops, records));
                    parts.add(new Part(term.getPath().getName() + "/" + path.getName(), path, checkpoint, false, count));
                    if (checkpoint != null) {
                        checkpointed.add(stops);
                    }
                }
            }
        }
        parts.sort(Comparator.comparingLong((Part part) -> part.at).reversed());
        List<Map<String, Object>> told = new ArrayList<>();
        for (Part part : parts.subList(0, Math.min(parts.size(), PARTS))) {
            Map<String, Object> entry = part.told();
            // If a run left a checkpoint and the savepoint of a stop, only their numbers tell which is newer.
            if (part.snapshot != null && checkpointed.contains(stopped(part))) {
                entry.put("number", Snapshots.savepointNumber(part.snapshot));
            }
            if (part.snapshot != null && part.name.matches("savepoints/t[0-9]+-r[0-9]+-[0-9]+") && voided.containsKey(stopped(part))) {
                entry.put("void", Snapshots.isVoid(voided.get(stopped(part)), Snapshots.savepointNumber(part.snapshot)));
            }
            told.add(entry);
        }
        Answer.give(Map.of("stored", told, "more", parts.size() - told.size()));
    }

    /** The name of a stop's savepoint without its attempt. */
    private static String stopped(Part part) {
        return part.name.replaceFirst("-[0-9]+$", "");
    }

    /**
     * The newest checkpoint of a run; null when there is none. Its program may have started several jobs. voided gets the files
     * of a job that has void snapshots.
     */
    private static Path newest(Path run, Consumer<FileStatus[]> voided) throws IOException {
        Path newest = null;
        long at = -1;
        for (FileStatus job : Snapshots.list(new Path(run, "checkpoints"))) {
            FileStatus[] files = job.isDir() ? Snapshots.list(job.getPath()) : new FileStatus[0];
            if (Stream.of(files).anyMatch(file -> file.getPath().getName().startsWith(Snapshots.VOID))) {
                voided.accept(files);
            }
            Path found = Snapshots.newestCheckpoint(files);
            long time = found == null ? -1 : Snapshots.completedAt(found);
            if (found != null && time > at) {
                newest = found;
                at = time;
            }
        }
        return newest;
    }

    /** Counts files in all parts together, and stops at a limit: there can be very many. */
    private static final class Count {
        private int left = 100_000;

        /** Adds up the sizes below a directory. The second number is when the last file was written. */
        boolean add(Path directory, long[] sum) throws IOException {
            for (FileStatus file : Snapshots.list(directory)) {
                if (left-- <= 0) {
                    return false;
                }
                if (file.isDir()) {
                    if (!add(file.getPath(), sum)) {
                        return false;
                    }
                    continue;
                }
                sum[0] += file.getLen();
                sum[1] = Math.max(sum[1], file.getModificationTime());
            }
            return true;
        }
    }

    private static final class Part {
        private final String name;
        private final Path snapshot;
        private final boolean savepoint;
        private final long bytes;
        private final long at;
        private final boolean partly;

        Part(String name, Path directory, Path snapshot, boolean savepoint, Count count) throws IOException {
            long[] sum = new long[2];
            this.name = name;
            this.snapshot = snapshot;
            this.savepoint = savepoint;
            this.partly = !count.add(directory, sum);
            this.bytes = sum[0];
            this.at = snapshot == null ? sum[1] : Snapshots.completedAt(snapshot);
        }

        Map<String, Object> told() {
            Map<String, Object> told = new HashMap<>();
            told.put("name", name);
            told.put("path", snapshot == null ? "" : snapshot.toString());
            told.put("savepoint", savepoint);
            told.put("at", at);
            told.put("bytes", bytes);
            told.put("partly", partly);
            return told;
        }
    }
}
