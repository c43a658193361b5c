package dev.waterwheel.internals;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The open jars of a program. To close a class loader instead would also close the streams that the program has on them. */
final class Archives implements Closeable {
    private static final String CLASS = ".class";

    private final List<ZipFile> jars = new ArrayList<>();

    Archives(List<URL> classPath) {
        for (URL url : classPath) {
            try {
                jars.add(new ZipFile(new File(url.toURI())));
            } catch (IOException | URISyntaxException | IllegalArgumentException e) {
                // It is no local jar. A member that its classes lack still throws when it is used.
            }
        }
    }

    /** The classes in the jar or directory of a class, with slashes. */
    static List<String> classesBeside(Class<?> type) {
        try {
            Path source = Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(source)) {
                try (Stream<Path> files = Files.walk(source)) {
                    return classesAmong(files.map(source::relativize).map(Path::toString));
                }
            }
            try (ZipFile jar = new ZipFile(source.toFile())) {
                return classesAmong(jar.stream().map(ZipEntry::getName));
            }
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("The launcher cannot read its own jar", e);
        }
    }

    /** The classes in the first jar that has a file; empty: none has it. */
    List<String> classesBeside(String file) {
        ZipFile jar = jarWith(file);
        return jar == null ? List.of() : classesAmong(jar.stream().map(ZipEntry::getName));
    }

    /** Null: no jar has the file. */
    InputStream open(String file) throws IOException {
        ZipFile jar = jarWith(file);
        return jar == null ? null : jar.getInputStream(jar.getEntry(file));
    }

    @Override
    public void close() throws IOException {
        for (ZipFile jar : jars) {
            jar.close();
        }
    }

    private ZipFile jarWith(String file) {
        for (ZipFile jar : jars) {
            if (jar.getEntry(file) != null) {
                return jar;
            }
        }
        return null;
    }

    private static List<String> classesAmong(Stream<String> files) {
        return files.filter(file -> file.endsWith(CLASS))
                .map(file -> file.substring(0, file.length() - CLASS.length()))
                .collect(Collectors.toList());
    }
}
