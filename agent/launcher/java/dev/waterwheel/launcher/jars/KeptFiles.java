package dev.waterwheel.launcher.jars;

import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A directory in the job's state storage with files for its later runs, in whichever cluster. A run can start without them,
 * so a failure to list, write or delete is only logged.
 */
public final class KeptFiles {
    /** The name of the directory for uploaded jars. */
    public static final String UPLOADS = "jars/uploads";

    private static final Logger LOG = LoggerFactory.getLogger(KeptFiles.class);

    /** Null: the job has no state storage, or it does not answer. */
    private Path directory;
    private final Map<String, FileStatus> listed = new HashMap<>();
    private boolean grown;

    public KeptFiles(Configuration config, String name) {
        String savepoints = config.get(CheckpointingOptions.SAVEPOINT_DIRECTORY);
        if (savepoints == null) {
            return;
        }
        Path path = new Path(new Path(savepoints).getParent(), name);
        try {
            path = EntropyInjector.removeEntropyMarkerIfPresent(path.getFileSystem(), path);
            for (FileStatus file : Storage.list(path)) {
                listed.put(file.getPath().getName(), file);
            }
            directory = path;
        } catch (IOException e) {
            LOG.warn("{} cannot be listed", path, e);
        }
    }

    /** Returns -1 for a file that does not exist. */
    public long size(String name) {
        return listed.containsKey(name) ? listed.get(name).getLen() : -1;
    }

    /** Empty: the job has no state storage, or it does not answer. */
    public String address() {
        return directory == null ? "" : directory.toString();
    }

    /** Those of the files when this was created. */
    public Collection<String> names() {
        return listed.keySet();
    }

    public Source open(String name) throws IOException {
        return Source.of(new Path(directory, name));
    }

    /** Treats a damaged file as missing. */
    void forget(String name) {
        listed.remove(name);
    }

    public void write(String name, InputStream content) {
        if (directory == null) {
            return;
        }
        try (OutputStream out = directory.getFileSystem().create(new Path(directory, name), FileSystem.WriteMode.OVERWRITE)) {
            content.transferTo(out);
            grown = true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot be kept in {}", name, directory, e);
        }
    }

    /** After a write, deletes all but the used files and the newest others. */
    public void prune(Collection<String> used, int others) {
        if (grown) {
            listed.values().stream()
                    .filter(file -> !file.isDir() && !used.contains(file.getPath().getName()))
                    .sorted(Comparator.comparingLong(FileStatus::getModificationTime).reversed())
                    .skip(others)
                    .forEach(file -> delete(file.getPath()));
        }
    }

    private static void delete(Path file) {
        try {
            Storage.delete(file);
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted", file, e);
        }
    }
}
