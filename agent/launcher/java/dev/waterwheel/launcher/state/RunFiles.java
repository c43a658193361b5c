package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * The directory JOB/files/tT-rR, with the incremental files of a run. Checkpoints of later runs can name them. So the deletion of
 * a run only releases its files, and a {@link Sweep} deletes those that no checkpoint names.
 *
 * <p>The marker lists the released files by name. A file that is written later belongs to the run again, so a run that gets the
 * same number loses nothing. An incomplete marker releases fewer files.
 */
public final class RunFiles {
    private static final String MARKER = "_released";
    private static final int MOST_MARKER_BYTES = 64 << 20;
    private static final Pattern NAME = Pattern.compile("t[0-9]{1,9}-r[0-9]{1,9}");
    private static final Pattern FILE = Pattern.compile(".*/files/(" + NAME + "/[^/]+)(?:/.*)?");

    private final Path directory;
    private final List<FileStatus> own = new ArrayList<>();
    private final List<FileStatus> released = new ArrayList<>();
    private boolean marked;

    private RunFiles(Path directory) {
        this.directory = directory;
    }

    /** The directories of all runs of a job. */
    public static List<Path> directories(Path job) throws IOException {
        return Arrays.stream(Storage.list(new Path(job, "files")))
                .map(FileStatus::getPath)
                .filter(path -> NAME.matcher(path.getName()).matches())
                .collect(Collectors.toList());
    }

    /** The part of the state storage that a directory belongs to, such as t1/r4. */
    public static String partOf(Path directory) {
        return directory.getName().replace('-', '/');
    }

    public static boolean isMarked(Path directory) throws IOException {
        return Storage.status(new Path(directory, MARKER)) != null;
    }

    public static RunFiles read(Path directory) throws IOException {
        RunFiles files = new RunFiles(directory);
        byte[] marker = Storage.read(new Path(directory, MARKER), MOST_MARKER_BYTES);
        Set<String> names = new HashSet<>();
        if (marker != null) {
            files.marked = true;
            new String(marker, StandardCharsets.UTF_8).lines().forEach(names::add);
        }
        for (FileStatus file : Storage.list(directory)) {
            String name = file.getPath().getName();
            if (!name.equals(MARKER)) {
                (names.contains(name) ? files.released : files.own).add(file);
            }
        }
        return files;
    }

    /**
     * Identifies a file by the end of its path, such as t1-r4/NAME; null for a file outside such a directory. Names are random, and
     * the beginning has several spellings: Flink has its own, and two clusters can reach one bucket as s3 and as s3a.
     */
    static String keyOf(Path file) {
        Matcher path = FILE.matcher(file.toUri().getPath());
        return path.matches() ? path.group(1) : null;
    }

    /** Whether the run's part of the state storage exists because of this directory. */
    public boolean isPart() {
        return !marked || !own.isEmpty();
    }

    /** The files that are not released. */
    public List<FileStatus> own() {
        return own;
    }

    public List<FileStatus> released() {
        return released;
    }

    String part() {
        return partOf(directory);
    }

    /** Releases all files that {@link #read} found. */
    void release() throws IOException {
        released.addAll(own);
        own.clear();
        String names =
                released.stream().map(file -> file.getPath().getName() + "\n").collect(Collectors.joining());
        Storage.write(new Path(directory, MARKER), names.getBytes(StandardCharsets.UTF_8));
    }

    /** Call it when all released files are deleted. It deletes no other file. */
    void remove() throws IOException {
        Storage.delete(new Path(directory, MARKER));
        if (Storage.status(directory) == null || Storage.list(directory).length > 0) {
            return;
        }
        try {
            directory.getFileSystem().delete(directory, false);
        } catch (IOException e) {
            // A run has written a file meanwhile, or the storage keeps empty directories.
        }
        if (Storage.status(directory) != null) {
            released.clear();
            own.clear();
            release(); // without a marker it is a part, and the agent would delete it again and again
        }
    }
}
