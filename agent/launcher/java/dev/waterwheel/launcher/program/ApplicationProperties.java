package dev.waterwheel.launcher.program;

import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;

/**
 * Lets the library of Amazon's managed Flink find a job's properties on a host, where all jobs have the same /etc. The library
 * takes the path from a resource in its jar, so the job gets a copy of that jar with another path.
 */
public final class ApplicationProperties {
    /** As flink.AmazonProperties. */
    private static final String FIXED_PATH = "/etc/flink/application_properties.json";

    private static final String RESOURCE = "config.properties";
    private static final String KEY = "application_properties_file";

    /** Null: the job has no such file, or its pod has it at the fixed path. */
    private final Path file;

    /** Takes the directory of the job's files; null: it has none. */
    public ApplicationProperties(String files) throws IOException {
        Path own = files == null ? null : Path.of(files, FIXED_PATH);
        file = own != null && Files.exists(own) && !isAtFixedPath(own) ? own : null;
    }

    private static boolean isAtFixedPath(Path own) throws IOException {
        return Files.exists(Path.of(FIXED_PATH)) && Files.isSameFile(own, Path.of(FIXED_PATH));
    }

    public List<Path> redirect(List<Path> jars) throws IOException {
        List<Path> redirected = new ArrayList<>();
        for (Path jar : jars) {
            redirected.add(redirect(jar));
        }
        return redirected;
    }

    /** The jar itself, or a copy in which the library reads the job's own file. */
    public Path redirect(Path jar) throws IOException {
        if (file == null) {
            return jar;
        }
        Properties settings = settingsIn(jar);
        if (!settings.replace(KEY, FIXED_PATH, file.toString())) {
            return jar;
        }
        Path redirected = Derived.from(jar, file.toString(), target -> {
            try (InputStream in = Files.newInputStream(jar)) {
                Files.copy(in, target); // not with the permissions of the jar, which may be read-only
            }
            try (FileSystem copy = FileSystems.newFileSystem(target, (ClassLoader) null);
                    OutputStream out = Files.newOutputStream(copy.getPath(RESOURCE))) {
                settings.store(out, null);
            }
        });
        Derived.noteOriginal(redirected, jar);
        return redirected;
    }

    private static Properties settingsIn(Path jar) throws IOException {
        Properties settings = new Properties();
        try (JarFile zip = Derived.open(jar)) {
            ZipEntry entry = zip == null ? null : zip.getEntry(RESOURCE);
            if (entry != null) {
                settings.load(zip.getInputStream(entry));
            }
        }
        return settings;
    }
}
