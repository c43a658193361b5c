package dev.waterwheel.launcher.storage;

import java.io.IOException;
import java.io.OutputStream;
import java.util.UUID;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/** Writes and deletes one small file where a job's checkpoints go. Flink itself tries that only when the job runs. */
public final class TrialWrite {
    private TrialWrite() {}

    /** Fails where a job could not write its checkpoints. */
    public static void run(Configuration config) throws IOException {
        String directory = config.get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
        if (directory == null) {
            return;
        }
        Path file = new Path(directory, "_waterwheel-" + UUID.randomUUID());
        FileSystem files = file.getFileSystem();
        try (OutputStream out = files.create(file, FileSystem.WriteMode.NO_OVERWRITE)) {
            out.write('w');
        } catch (IOException | RuntimeException e) {
            throw new IOException("The state storage at " + directory + " cannot be written: " + e.getMessage(), e);
        }
        files.delete(file, false);
    }
}
