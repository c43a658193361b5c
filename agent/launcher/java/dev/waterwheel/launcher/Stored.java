package dev.waterwheel.launcher;

import dev.waterwheel.launcher.state.RunFiles;
import dev.waterwheel.launcher.storage.Address;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * Answers with what lies in a job's state storage and can be deleted alone: each savepoint, and what each run left. Newest
 * first. Takes the directory of the job. The answer also has the size of everything, and of the released {@link RunFiles}, which
 * belong to no part. See flink/testdata/retention.json.
 */
public final class Stored {
    private static final int PARTS = 2000;

    /** The name of a run's checkpoints, or of the savepoint of its stop. */
    private static final Pattern COMMITTING =
            Pattern.compile("(?:savepoints/)?t([0-9]{1,9})[/-]r([0-9]{1,9})(?:-[0-9]+)?");

    private Stored() {}

    public static void main(String[] args) throws Exception {
        Answer.give(list(new Path(args[0]), PARTS));
    }

    public static Map<String, Object> list(Path job, int limit) throws IOException {
        Count count = new Count();
        List<Part> parts = new ArrayList<>();
        for (FileStatus savepoint : Snapshots.list(new Path(job, "savepoints"))) {
            if (savepoint.isDir()) {
                Path path = savepoint.getPath();
                parts.add(new Part("savepoints/" + path.getName(), path, Snapshots.savepoint(path), true, count));
            }
        }
        Map<String, List<Part>> stops =
                parts.stream().filter(Part::canCommit).collect(Collectors.groupingBy(Part::writer));
        List<Path> others = new ArrayList<>();
        for (FileStatus term : Snapshots.list(job)) {
            if (!term.getPath().getName().matches("t[0-9]+")) {
                if (term.isDir() && !term.getPath().getName().matches("savepoints|files")) {
                    others.add(term.getPath());
                }
                continue;
            }
            for (FileStatus run : Snapshots.list(term.getPath())) {
                if (run.getPath().getName().matches("r[0-9]+")) {
                    String name = term.getPath().getName() + "/" + run.getPath().getName();
                    FileStatus[] files = filesOfFirstJob(run.getPath());
                    Path checkpoint = Snapshots.newestCheckpoint(files);
                    parts.add(new Part(name, run.getPath(), checkpoint, false, count));
                    for (Part stop : stops.getOrDefault(name, List.of())) {
                        stop.placeAmong(files, checkpoint);
                    }
                }
            }
        }
        long released = addRunFiles(job, parts, count);
        long[] rest = new long[2];
        for (Path directory : others) {
            count.add(directory, rest);
        }
        long bytes = released
                + rest[0]
                + parts.stream().mapToLong(part -> part.bytes).sum();
        List<Map<String, Object>> told =
                newest(parts, limit).stream().map(Part::told).collect(Collectors.toList());
        return Map.of(
                "stored",
                told,
                "more",
                parts.size() - told.size(),
                "bytes",
                bytes,
                "released",
                released,
                "partly",
                count.isSpent());
    }

    /** Adds the files of each run to its part, which may have no other file. Returns the size of those that are released. */
    private static long addRunFiles(Path job, List<Part> parts, Count count) throws IOException {
        Map<String, Part> byName = parts.stream().collect(Collectors.toMap(part -> part.name, part -> part));
        long released = 0;
        for (Path directory : RunFiles.directories(job)) {
            RunFiles files = count.isSpent() && !RunFiles.isMarked(directory) ? null : RunFiles.read(directory);
            if (files != null) {
                released +=
                        files.released().stream().mapToLong(FileStatus::getLen).sum();
                if (!files.isPart()) {
                    continue;
                }
            }
            String name = RunFiles.partOf(directory);
            Part part = byName.get(name);
            if (part == null) {
                part = new Part(name, new Path(job, name), null, false, count);
                parts.add(part);
            }
            if (files == null) {
                part.partly = true;
            } else {
                files.own().forEach(part::add);
                count.left -= files.own().size();
            }
        }
        return released;
    }

    /** The newest parts by their file times. Times can be wrong, so the limit never cuts off what a term continues from. */
    private static List<Part> newest(List<Part> parts, int limit) {
        Map<Integer, Integer> lastRuns =
                parts.stream().filter(Part::canCommit).collect(Collectors.toMap(Part::term, Part::run, Math::max));
        Comparator<Part> byTime =
                Comparator.comparingLong((Part part) -> part.at).reversed();
        Comparator<Part> lastRunsFirst = Comparator.comparing(
                        (Part part) -> part.canCommit() && part.run() == lastRuns.get(part.term()) ? part.term() : -1)
                .reversed();
        return parts.stream()
                .sorted(lastRunsFirst.thenComparing(byTime))
                .limit(limit)
                .sorted(byTime)
                .collect(Collectors.toList());
    }

    /**
     * The files in the checkpoint directory of a run's job. Its program may have started later jobs, whose ids count up from the
     * first. No run continues from those.
     */
    private static FileStatus[] filesOfFirstJob(Path run) throws IOException {
        Optional<Path> first = Stream.of(Snapshots.list(new Path(run, "checkpoints")))
                .filter(FileStatus::isDir)
                .map(FileStatus::getPath)
                .filter(path -> path.getName().matches("[0-9a-f]{32}"))
                .min(Comparator.comparing(Path::getName));
        return first.isPresent() ? Snapshots.list(first.get()) : new FileStatus[0];
    }

    /** Counts files in all parts together, and stops at a limit: there can be very many. */
    private static final class Count {
        private int left = 100_000;

        boolean isSpent() {
            return left < 0;
        }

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
        private final Matcher committing;
        private long bytes;
        private long at;
        private boolean partly;
        private long number;
        private boolean isVoid;

        Part(String name, Path directory, Path snapshot, boolean savepoint, Count count) throws IOException {
            long[] sum = new long[2];
            this.name = name;
            this.committing = COMMITTING.matcher(name);
            this.snapshot = snapshot;
            this.savepoint = savepoint;
            this.partly = !count.add(directory, sum);
            this.bytes = sum[0];
            this.at = snapshot == null ? sum[1] : Snapshots.completedAt(snapshot);
        }

        void add(FileStatus file) {
            bytes += file.getLen();
            if (snapshot == null) {
                at = Math.max(at, file.getModificationTime());
            }
        }

        /** Only such a part has a term, a run and a writer. */
        boolean canCommit() {
            return snapshot != null && !isVoid && committing.matches();
        }

        int term() {
            return Integer.parseInt(committing.group(1));
        }

        int run() {
            return Integer.parseInt(committing.group(2));
        }

        String writer() {
            return "t" + term() + "/r" + run();
        }

        /** Only its number tells whether the savepoint of a stop is void, or newer than a checkpoint of its run. */
        void placeAmong(FileStatus[] files, Path checkpoint) throws IOException {
            if (checkpoint == null
                    && Stream.of(files)
                            .noneMatch(file -> file.getPath().getName().startsWith(Snapshots.VOID))) {
                return;
            }
            try {
                number = Snapshots.savepointNumber(snapshot);
                isVoid = Snapshots.isVoid(files, number);
            } catch (StreamCorruptedException e) {
                number = 0; // not known, so a failover asks a person. The list must work: it is needed to delete the
                // savepoint
            }
        }

        Map<String, Object> told() {
            Map<String, Object> told = new HashMap<>();
            told.put("name", name);
            told.put("path", snapshot == null ? "" : Address.of(snapshot).toString());
            told.put("savepoint", savepoint);
            told.put("at", at);
            told.put("bytes", bytes);
            told.put("partly", partly);
            told.put("number", number);
            told.put("void", isVoid);
            return told;
        }
    }
}
