package dev.waterwheel.launcher;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.plugin.PluginUtils;

/**
 * The storage below the property storage.root, or else a local directory. As in a JobManager, its plugin comes from
 * FLINK_PLUGINS_DIR, and its settings from config.yaml in the directory storage.config.
 */
public final class TestedStorage {
    private static final String ROOT = System.getProperty("storage.root");

    /** No temporary directory of JUnit, whose deletion would fail if the last heartbeat is late. */
    private static final String LOCAL = "file://" + new File("target/storage").getAbsolutePath();

    static {
        if (ROOT != null) {
            Configuration config = GlobalConfiguration.loadConfiguration(System.getProperty("storage.config"));
            FileSystem.initialize(config, PluginUtils.createPluginManagerFromRootFolder(config));
        }
    }

    private TestedStorage() {}

    /** The directory of a new job, which does not exist yet. */
    public static Path newJob() {
        return new Path((ROOT == null ? LOCAL : ROOT) + "/acme/" + UUID.randomUUID());
    }

    /** Writes as Flink and older runs do. */
    public static Path put(Path file, byte[] content) throws IOException {
        try (OutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.OVERWRITE)) {
            out.write(content);
        }
        return file;
    }

    public static Path put(Path file, String text) throws IOException {
        return put(file, text.getBytes(StandardCharsets.UTF_8));
    }

    static byte[] get(Path file) throws IOException {
        try (InputStream in = file.getFileSystem().open(file)) {
            return in.readAllBytes();
        }
    }
}
