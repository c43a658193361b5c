package dev.waterwheel.launcher.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/**
 * The record of a program that writes its checkpoints outside the run's directory. It names their directory before the first of
 * them commits, so they are found even if the JobManager dies before it has told the agent.
 */
public final class Elsewhere {
    public static final String RECORD = "_elsewhere";
    private static final int MOST_BYTES = 4096;

    private Elsewhere() {}

    /** The directory of a checkpoint; empty: it is the expected one, or the checkpoint is not in files. */
    public static Optional<Address> directoryOf(String checkpoint, Path expected) {
        return Address.parse(checkpoint)
                .filter(address -> address.checkpointNumber() >= 0)
                .map(address -> Address.of(new Path(checkpoint).getParent()))
                .filter(directory -> !directory.equals(Address.of(expected)));
    }

    /** Empty also after an error: another cluster need not reach a program's directory, and its failover must still ask a person. */
    public static Optional<Address> newestIfReadable(Path expected) {
        try {
            return Optional.ofNullable(Snapshots.newestCheckpoint(listBoth(expected, false)))
                    .map(Address::of);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The entries of a job's directory, and those of the directory that its record names. */
    public static FileStatus[] listBoth(Path expected, boolean hasStopped) throws IOException {
        Path record = new Path(expected, RECORD);
        byte[] content = Storage.read(record, MOST_BYTES);
        if (content == null) {
            return Storage.list(expected);
        }
        String directory = new String(content, StandardCharsets.UTF_8);
        // Without the job's id, the directory can have checkpoints of other runs, with higher numbers.
        if (!directory.endsWith("/" + expected.getName())) {
            throw new IOException(record + " names no directory that has only the checkpoints of this run");
        }
        FileStatus[] checkpoints = Storage.list(new Path(directory));
        if (checkpoints.length == 0 && !hasStopped) { // Flink deletes them after a stop
            throw new IOException("The program wrote its checkpoints to " + directory + ", which is empty or missing");
        }
        return Stream.of(Storage.list(expected), checkpoints)
                .flatMap(Stream::of)
                .toArray(FileStatus[]::new);
    }
}
