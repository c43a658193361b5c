package dev.waterwheel.launcher.storage;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.Checkpoints;

/** Finds complete snapshots in the state storage. Flink writes the file _metadata last. */
public final class Snapshots {
    public static final String CHECKPOINT = "chk-";
    public static final String COMPLETE = "_metadata";

    /** Records of a job's {@code Fence}, beside its checkpoints: where it started from, a stop by number, and abandoned numbers. */
    public static final String ORIGIN = "_origin", STOPPING = "_stopping-", VOID = "_void-";

    private static final Pattern BETWEEN = Pattern.compile(VOID + "([0-9]{1,18})-([0-9]{1,18})");

    private Snapshots() {}

    /**
     * The checkpoint with the highest number in a job's directory that is not void; null when there is none. An agent on a host
     * chooses alike: both follow flink/testdata/newest.json.
     */
    public static Path newestCheckpoint(Path directory) throws IOException {
        return newestCheckpoint(list(directory));
    }

    public static Path newestCheckpoint(FileStatus[] all) throws IOException {
        Path newest = null;
        for (FileStatus status : all) {
            Path path = status.getPath();
            boolean newer = number(path) >= 0 && (newest == null || number(path) > number(newest));
            if (newer && !isVoid(all, number(path)) && complete(path)) {
                newest = path;
            }
        }
        return newest;
    }

    /** The newest checkpoint of the same run before one; null when there is none, and for a savepoint. */
    public static Path checkpointBefore(Path checkpoint) throws IOException {
        long below = number(checkpoint);
        FileStatus[] all = below < 0 ? new FileStatus[0] : list(checkpoint.getParent());
        return newestCheckpoint(Arrays.stream(all).filter(status -> number(status.getPath()) < below).toArray(FileStatus[]::new));
    }

    /** Whether the job went back to an earlier snapshot than that of a number. Its sinks then aborted the transactions of this one. */
    public static boolean isVoid(FileStatus[] directory, long number) {
        for (FileStatus status : directory) {
            Matcher range = BETWEEN.matcher(status.getPath().getName());
            if (range.matches() && Long.parseLong(range.group(1)) < number && number < Long.parseLong(range.group(2))) {
                return true;
            }
        }
        return false;
    }

    /** The savepoint in a directory that was given to one stop alone; null when there is none. */
    public static Path savepoint(Path directory) throws IOException {
        for (FileStatus status : list(directory)) {
            if (complete(status.getPath())) {
                return status.getPath();
            }
        }
        return null;
    }

    /** The savepoint of a run's last stop, if its number is not below least; null when there is none. */
    public static Path ofStop(Path job, int term, int run, long least) throws IOException {
        Path last = null;
        long highest = least - 1;
        for (FileStatus stop : list(new Path(job, "savepoints"))) {
            Path savepoint = stop.getPath().getName().matches("t" + term + "-r" + run + "-[0-9]+") ? savepoint(stop.getPath()) : null;
            long number = savepoint == null ? highest : savepointNumber(savepoint);
            if (number > highest) {
                last = savepoint;
                highest = number;
            }
        }
        return last;
    }

    /** The number of a checkpoint, from the name of its directory; -1 for any other. */
    public static long number(Path path) {
        return path.getName().equals(COMPLETE) ? -1 : Address.of(path).checkpointNumber();
    }

    /**
     * The number of a savepoint, which Flink counts together with the checkpoints of its job.
     *
     * @throws StreamCorruptedException if the storage answered, and the savepoint is damaged
     */
    public static long savepointNumber(Path savepoint) throws IOException {
        Path metadata = new Path(savepoint, COMPLETE);
        try (DataInputStream in = new DataInputStream(metadata.getFileSystem().open(metadata))) {
            if (in.readInt() != Checkpoints.HEADER_MAGIC_NUMBER) {
                throw new StreamCorruptedException(metadata + " is damaged: it does not begin as a snapshot does");
            }
            in.readInt(); // the version of the format
            return in.readLong();
        } catch (EOFException e) {
            throw new StreamCorruptedException(metadata + " is damaged: it is too short");
        }
    }

    private static boolean complete(Path snapshot) throws IOException {
        return Storage.status(new Path(snapshot, COMPLETE)) != null;
    }

    /** When a complete snapshot was completed, in milliseconds. */
    public static long completedAt(Path snapshot) throws IOException {
        return snapshot.getFileSystem().getFileStatus(new Path(snapshot, COMPLETE)).getModificationTime();
    }

    public static FileStatus[] list(Path directory) throws IOException {
        return Storage.list(directory);
    }
}
