package dev.waterwheel.launcher.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;

/**
 * Hides the SQL planner that a fat jar contains. Flink's lib has its own behind a loader, and Flink refuses to choose between
 * two. Only a JobManager plans, so TaskManagers can have the jar as it is.
 */
final class Planners {
    private static final String FACTORIES = "META-INF/services/org.apache.flink.table.factories.Factory";
    private static final String OF_PLANNER = "org.apache.flink.table.planner.delegation.Default";
    private static final String LOADER = "org/apache/flink/table/planner/loader/DelegatePlannerFactory.class";

    private Planners() {}

    static List<URL> hide(List<URL> classPath) throws IOException {
        List<URL> visible = new ArrayList<>();
        for (URL url : classPath) {
            List<Path> file = Derived.files(List.of(url));
            Path jar = file.isEmpty() ? null : hide(file.get(0));
            visible.add(jar == null || file.contains(jar) ? url : jar.toUri().toURL());
        }
        return visible;
    }

    /** The jar itself, or a copy that offers all of its factories but those of the planner. */
    static Path hide(Path jar) throws IOException {
        String factories = factories(jar);
        if (!factories.contains(OF_PLANNER) || Planners.class.getClassLoader().getResource(LOADER) == null) {
            return jar;
        }
        String others =
                factories.lines().filter(line -> !line.contains(OF_PLANNER)).collect(Collectors.joining("\n"));
        return Derived.from(jar, "without planner", target -> {
            try (InputStream in = Files.newInputStream(jar)) {
                Files.copy(in, target); // not with the permissions of the jar, which may be read-only
            }
            try (FileSystem copy = FileSystems.newFileSystem(target, (ClassLoader) null)) {
                Files.writeString(copy.getPath(FACTORIES), others);
            }
        });
    }

    private static String factories(Path jar) throws IOException {
        try (JarFile zip = Derived.open(jar)) {
            ZipEntry entry = zip == null ? null : zip.getEntry(FACTORIES);
            return entry == null ? "" : new String(zip.getInputStream(entry).readAllBytes(), UTF_8);
        }
    }
}
