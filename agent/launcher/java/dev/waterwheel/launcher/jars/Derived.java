package dev.waterwheel.launcher.jars;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarFile;
import java.util.zip.ZipException;

/** Jars that the launcher makes from those of a job. A check and the start after it make each only once. */
public final class Derived {
    private static final Map<Path, Path> ORIGINALS = new ConcurrentHashMap<>();

    private Derived() {}

    /** Writes a file that does not exist yet. */
    public interface Maker {
        void write(Path target) throws IOException;
    }

    public static synchronized Path from(Path source, String purpose, Maker maker) throws IOException {
        String name = "derived-" + Jar.hash(source + "\n" + versionOf(source) + "\n" + purpose);
        Path jar = Files.createDirectories(Jars.DIRECTORY).resolve(name + ".jar");
        if (!JarCache.touch(jar)) {
            Path part = jar.resolveSibling(name + ".part");
            Files.deleteIfExists(part);
            maker.write(part);
            Files.move(part, jar, StandardCopyOption.ATOMIC_MOVE);
        }
        return jar;
    }

    /** Says that a derived jar makes no other program than its original, although it can differ between two runs. */
    public static void noteOriginal(Path derived, Path original) {
        ORIGINALS.put(derived, originalOf(original));
    }

    public static Path originalOf(Path jar) {
        return ORIGINALS.getOrDefault(jar, jar);
    }

    /** Changes when a file is replaced. Fetched jars are named by their content, and each use of one changes its time. */
    public static String versionOf(Path file) throws IOException {
        return Files.size(file) + "\n" + (file.startsWith(Jars.DIRECTORY) ? "" : Files.getLastModifiedTime(file));
    }

    /** Null: it is no jar. Java ignores such an entry of a class path, and Flink reports it if it is the program. */
    public static JarFile open(Path jar) throws IOException {
        try {
            return Files.isRegularFile(jar) && Files.isReadable(jar) ? new JarFile(jar.toFile(), false) : null;
        } catch (ZipException e) {
            return null;
        }
    }

    /** The entries of a class path that are files of this machine. */
    public static List<Path> files(List<URL> classPath) {
        List<Path> files = new ArrayList<>();
        for (URL url : classPath) {
            try {
                if (url.getProtocol().equals("file")) {
                    files.add(Path.of(url.toURI()));
                }
            } catch (URISyntaxException | IllegalArgumentException e) {
                files.add(Path.of(url.getPath()));
            }
        }
        return files;
    }

    public static List<URL> urls(List<Path> paths) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path path : paths) {
            urls.add(path.toUri().toURL());
        }
        return urls;
    }
}
