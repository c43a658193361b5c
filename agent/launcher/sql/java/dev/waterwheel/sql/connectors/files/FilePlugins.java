package dev.waterwheel.sql.connectors.files;

import dev.waterwheel.sql.connectors.Background;
import java.io.IOException;
import java.time.Duration;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.UnsupportedFileSystemSchemeException;

/** Finds a missing plugin in a check. Flink looks for that of a file sink only when its task runs, after the old run has stopped. */
final class FilePlugins {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private FilePlugins() {}

    /** A file system that is slow, or fails in another way, has its plugin. */
    static void check(String path) throws UnsupportedFileSystemSchemeException {
        UnsupportedFileSystemSchemeException lack = Background.within(LIMIT, () -> findLack(new Path(path)));
        if (lack != null) {
            throw lack;
        }
    }

    private static UnsupportedFileSystemSchemeException findLack(Path path) throws IOException {
        try {
            path.getFileSystem();
            return null;
        } catch (UnsupportedFileSystemSchemeException e) {
            return e;
        }
    }
}
