package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * Deletes the released {@link RunFiles} that no checkpoint names.
 *
 * <p>Runs work and start meanwhile. That is safe, since a new checkpoint names a file of another run only if the checkpoint that
 * it builds on does. So runs and checkpoints are read from the oldest to the newest, and listed again afterwards: one that
 * vanishes has a successor by then.
 */
public final class Sweep {
    private static final int MOST_LISTS = 20;

    /** Orders names such as t1/r4. */
    private static final Comparator<String> BY_RUN = Comparator.comparingLong(
                    (String part) -> Long.parseLong(part.substring(1, part.indexOf('/'))))
            .thenComparingLong(part -> Long.parseLong(part.substring(part.indexOf('/') + 2)));

    private final Path job;
    private final Collection<String> leaving;
    private final List<RunFiles> directories = new ArrayList<>();

    /** Keys of the files that no checkpoint has named so far. */
    private final Set<String> unnamed = new HashSet<>();

    private Sweep(Path job, Collection<String> leaving) {
        this.job = job;
        this.leaving = leaving;
    }

    /** Finds the files that can go once some parts are deleted. It changes nothing, and fails if it cannot read a checkpoint. */
    public static Sweep plan(Path job, Collection<String> leaving) throws IOException {
        Sweep sweep = new Sweep(job, leaving);
        TreeSet<String> owners = new TreeSet<>(BY_RUN);
        for (Path directory : RunFiles.directories(job)) {
            boolean leaves = leaving.contains(RunFiles.partOf(directory));
            if (!leaves && !RunFiles.isMarked(directory)) {
                continue;
            }
            RunFiles files = RunFiles.read(directory);
            sweep.directories.add(files);
            Stream.concat(files.released().stream(), leaves ? files.own().stream() : Stream.empty())
                    .forEach(file -> {
                        sweep.unnamed.add(RunFiles.keyOf(file.getPath()));
                        owners.add(files.part());
                    });
        }
        if (!owners.isEmpty()) {
            sweep.readRunsFrom(owners.first());
        }
        return sweep;
    }

    /**
     * Releases and deletes files. Call it after the parts are deleted. It releases all, and deletes until a time in milliseconds.
     *
     * @return false if files are left for another sweep
     */
    public boolean run(long end) throws IOException {
        for (RunFiles files : directories) {
            if (leaving.contains(files.part())) {
                files.release();
            }
        }
        boolean hasDeleted = false;
        for (RunFiles files : directories) {
            List<FileStatus> unneeded = files.released().stream()
                    .filter(file -> unnamed.contains(RunFiles.keyOf(file.getPath())))
                    .collect(Collectors.toList());
            boolean isLate = hasDeleted && !unneeded.isEmpty() && System.currentTimeMillis() > end;
            if (isLate || !Storage.deleteSiblings(unneeded, end)) {
                return false;
            }
            hasDeleted |= !unneeded.isEmpty();
            if (unneeded.size() == files.released().size()) {
                files.remove();
            }
        }
        return true;
    }

    private void readRunsFrom(String oldest) throws IOException {
        Set<String> seen = new HashSet<>(leaving);
        for (int lists = 0; lists < MOST_LISTS; lists++) {
            TreeSet<String> runs = new TreeSet<>(BY_RUN);
            for (Path term : below(job, "t[0-9]{1,9}")) {
                below(term, "r[0-9]{1,9}").forEach(run -> runs.add(term.getName() + "/" + run.getName()));
            }
            runs.removeIf(run -> BY_RUN.compare(run, oldest) < 0 || !seen.add(run));
            if (runs.isEmpty()) {
                return;
            }
            for (String run : runs) {
                for (Path checkpoints : below(new Path(job, run + "/checkpoints"), "[0-9a-f]{32}")) {
                    readCheckpoints(run, checkpoints);
                }
            }
        }
        throw new IOException("Nothing was deleted: new runs start faster than their checkpoints can be read");
    }

    private void readCheckpoints(String run, Path directory) throws IOException {
        Set<Path> seen = new HashSet<>();
        boolean readSome = false;
        for (int lists = 0; lists < MOST_LISTS; lists++) {
            List<Path> checkpoints = below(directory, "chk-[0-9]{1,18}");
            if (!seen.addAll(checkpoints)) {
                return; // the newest is incomplete, and has no successor
            }
            checkpoints.sort(Comparator.comparingLong(
                    path -> Long.parseLong(path.getName().substring("chk-".length()))));
            boolean readNewest = false;
            for (Path checkpoint : checkpoints) {
                readNewest = read(run, checkpoint);
                readSome |= readNewest;
            }
            if (readNewest) {
                return;
            }
        }
        if (!readSome) { // else the next checkpoint was under way each time, and builds on one that was read
            throw new IOException("Nothing was deleted: the checkpoints of " + run
                    + " vanish faster than they can be read. Raise the job's checkpoint interval");
        }
    }

    /** False: the checkpoint is not complete, or not any more. */
    private boolean read(String run, Path checkpoint) throws IOException {
        Path file = new Path(checkpoint, "_metadata");
        if (Storage.status(file) == null) {
            return false;
        }
        try {
            Handles.forEachPath(Metadata.read(checkpoint.toString(), Sweep.class.getClassLoader()), path -> {
                String key = RunFiles.keyOf(path);
                if (key != null) {
                    unnamed.remove(key);
                }
            });
            return true;
        } catch (IOException | RuntimeException e) {
            if (Storage.status(file) == null) {
                return false;
            }
            // It takes no cause, since the agent would show only that.
            throw new IOException("Nothing was deleted: " + file + " cannot be read, and may name files of other runs. "
                    + "If this lasts, remove that file, or run `waterwheel snapshot delete JOB " + run + "`. Reason: "
                    + e.getMessage());
        }
    }

    private static List<Path> below(Path directory, String name) throws IOException {
        return Stream.of(Storage.list(directory))
                .filter(FileStatus::isDir)
                .map(FileStatus::getPath)
                .filter(path -> path.getName().matches(name))
                .collect(Collectors.toCollection(ArrayList::new));
    }
}
