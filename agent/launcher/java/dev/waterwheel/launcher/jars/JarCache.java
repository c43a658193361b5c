package dev.waterwheel.launcher.jars;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The jars from the Maven repository that the jobs of a host have used. Several JobManagers use it at once. Each has its own
 * links to the files, so any file here can be deleted at any time.
 */
public final class JarCache {
    /** Null in Kubernetes. */
    static final String DIRECTORY = System.getenv("WATERWHEEL_MAVEN_CACHE");

    private static final Logger LOG = LoggerFactory.getLogger(JarCache.class);
    private static final long MOST_BYTES = 2L << 30;
    /** A program that is being started may need a file that was used this recently. */
    private static final long IN_USE_MS = TimeUnit.HOURS.toMillis(1);

    private JarCache() {}

    /** Reports whether it could put a verified copy of the jar at the path. */
    static boolean restore(Jar jar, Path file) {
        if (DIRECTORY == null || jar.maven.isEmpty() || !touch(Path.of(DIRECTORY, jar.file()))) {
            return false;
        }
        try {
            link(Path.of(DIRECTORY, jar.file()), file);
            jar.verify(file);
            return true;
        } catch (IOException e) {
            LOG.warn("The cached copy of {} cannot be used", jar.uri, e);
            return false;
        }
    }

    static void keep(Jar jar, Path file) {
        if (DIRECTORY == null || jar.maven.isEmpty()) {
            return;
        }
        try {
            Path directory = Files.createDirectories(Path.of(DIRECTORY));
            Path part = directory.resolve(UUID.randomUUID() + ".part");
            link(file, part);
            Files.move(part, directory.resolve(jar.file()), StandardCopyOption.ATOMIC_MOVE);
            prune(directory);
        } catch (IOException e) {
            LOG.warn("{} cannot be cached in {}", jar.uri, DIRECTORY, e);
        }
    }

    /** Marks a file as used, and reports whether it exists. */
    public static boolean touch(Path file) {
        return file.toFile().setLastModified(System.currentTimeMillis()) || Files.exists(file);
    }

    /** Deletes the least recently used files of a directory that has grown too large. */
    static void prune(Path directory) throws IOException {
        List<Map.Entry<Long, File>> all = new ArrayList<>();
        try (var files = Files.newDirectoryStream(directory)) {
            files.forEach(file -> all.add(Map.entry(file.toFile().lastModified(), file.toFile())));
        }
        all.sort(Map.Entry.comparingByKey(Comparator.reverseOrder()));
        long bytes = 0;
        for (Map.Entry<Long, File> file : all) {
            bytes += file.getValue().length();
            if (bytes > MOST_BYTES && file.getKey() < System.currentTimeMillis() - IN_USE_MS) {
                Files.deleteIfExists(file.getValue().toPath());
            }
        }
    }

    private static void link(Path existing, Path link) throws IOException {
        try {
            Files.createLink(link, existing);
        } catch (IOException | UnsupportedOperationException e) {
            Files.copy(existing, link, StandardCopyOption.REPLACE_EXISTING);
        }
    }
}
