package dev.waterwheel.launcher.program;

import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** A jar of Spring Boot, taken apart: only Boot's own class loader reads it, and TaskManagers have Flink's. */
final class BootJar {
    private static final String CLASSES = "BOOT-INF/classes/";
    private static final String LIBRARIES = "BOOT-INF/lib/";
    private static final String LOADER = "org.springframework.boot.loader.";
    private static final String LOADER_SERVICE = "META-INF/services/java.nio.file.spi.FileSystemProvider";
    private static final String LOGGING = "org.springframework.boot.logging.LoggingSystem";

    /** The program's own classes and resources. */
    final Path classes;

    final List<Path> libraries = new ArrayList<>();
    final String entryClass;

    private BootJar(Path jar, ZipFile zip, String entryClass) throws IOException {
        this.entryClass = entryClass;
        classes = Derived.from(jar, "classes", target -> writeClasses(zip, target));
        for (ZipEntry entry : Collections.list(zip.entries())) {
            if (entry.getName().startsWith(LIBRARIES) && entry.getName().endsWith(".jar")) {
                libraries.add(Derived.from(jar, entry.getName(), target -> extract(zip, entry, target)));
            }
        }
    }

    /**
     * Opens the jar that has the entry class; null if that is no jar of Boot. An empty entry class is that of the first jar.
     */
    static BootJar find(List<Path> classPath, String entryClass) throws IOException {
        String file = entryClass.replace('.', '/') + ".class";
        for (Path jar : classPath) {
            try (JarFile zip = Derived.open(jar)) {
                boolean hasEntryClass =
                        zip != null && (zip.getEntry(file) != null || zip.getEntry(CLASSES + file) != null);
                if (entryClass.isEmpty() || hasEntryClass) {
                    return zip == null ? null : of(jar, zip, entryClass);
                }
            }
        }
        return null;
    }

    private static BootJar of(Path jar, JarFile zip, String entryClass) throws IOException {
        Manifest manifest = zip.getManifest();
        String start = manifest == null ? null : manifest.getMainAttributes().getValue("Start-Class");
        if (start == null || zip.getEntry(CLASSES + start.replace('.', '/') + ".class") == null) {
            return null;
        }
        // Boot would take over the JobManager's log, or fail since Flink's logger is not its own.
        System.getProperties().putIfAbsent(LOGGING, "none");
        return new BootJar(jar, zip, entryClass.isEmpty() || entryClass.startsWith(LOADER) ? start : entryClass);
    }

    /** Directories are kept, since Spring finds components by them. */
    private static void writeClasses(ZipFile zip, Path target) throws IOException {
        Set<String> written = new HashSet<>();
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                String name = flatName(entry.getName());
                if (!name.isEmpty() && written.add(name)) {
                    out.putNextEntry(new ZipEntry(name));
                    try (InputStream in = zip.getInputStream(entry)) {
                        in.transferTo(out);
                    }
                }
            }
        }
    }

    /** Empty: the entry does not belong to the program. */
    private static String flatName(String name) {
        if (name.startsWith(CLASSES)) {
            return name.substring(CLASSES.length());
        }
        return name.startsWith("META-INF/") && !name.equals(LOADER_SERVICE) ? name : "";
    }

    private static void extract(ZipFile zip, ZipEntry entry, Path target) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            Files.copy(in, target);
        }
    }
}
