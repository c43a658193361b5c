package dev.waterwheel.launcher.patch;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.launcher.jars.Derived;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.slf4j.LoggerFactory;

/** The corrected classes of one class path. Names of classes have slashes here. */
public final class Patches implements AutoCloseable {
    private final Map<Path, JarFile> jars = new LinkedHashMap<>();

    /** By the names of their files. */
    private final Map<String, byte[]> corrected = new TreeMap<>();

    private final List<String> omitted = new ArrayList<>();

    /** Takes the class path in its order, which begins with the program's own jar. */
    public Patches(List<Path> classPath) throws IOException {
        for (Path path : classPath) {
            JarFile jar = jars.containsKey(path) ? null : Derived.open(path);
            if (jar != null) {
                jars.put(path, jar);
            }
        }
    }

    /**
     * Returns whether the class of an object links to the corrected form of a type, which calls some hooks. A correction has no effect on
     * classes that Flink's own class path has too.
     */
    public static boolean isInForce(Object user, String type, Class<?> hooks) {
        ClassLoader classes = user.getClass().getClassLoader();
        String copy = Patch.nameCopy(hooks.getName().replace('.', '/'));
        try {
            return findLoader(type, classes) == findLoader(copy, classes);
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    private static ClassLoader findLoader(String type, ClassLoader classes) throws ClassNotFoundException {
        return Classes.named(type.replace('/', '.'), classes).getClassLoader();
    }

    public boolean has(String type) {
        return findJarWith(type + ".class").isPresent();
    }

    public boolean isCorrected(String type) {
        return corrected.containsKey(type + ".class");
    }

    /** Returns false, and changes nothing, if a part of the correction does not fit. Takes the fault that would then remain. */
    public boolean correct(String fault, Consumer<Patch> correction) {
        try {
            Patch patch = new Patch(this::read);
            correction.accept(patch);
            corrected.putAll(patch.write());
            return true;
        } catch (RuntimeException | LinkageError e) {
            omitted.add(fault);
            LoggerFactory.getLogger(Patches.class).warn("A fault of a connector stays: {}. {}", fault, e.toString());
            return false;
        }
    }

    /** The faults whose corrections did not fit. */
    public List<String> listOmitted() {
        return List.copyOf(omitted);
    }

    /** Writes the jar that must come before all libraries. There is none if nothing was corrected. */
    public List<Path> writeLibraries(Path program) throws IOException {
        if (corrected.isEmpty()) {
            return List.of();
        }
        return List.of(derive(program, "corrections", target -> {
            try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
                for (Map.Entry<String, byte[]> type : corrected.entrySet()) {
                    out.putNextEntry(new ZipEntry(type.getKey()));
                    out.write(type.getValue());
                }
            }
        }));
    }

    /** Returns the program's jar, or a corrected copy if it has such classes itself: it comes before each library. */
    public Path writeProgram(Path program) throws IOException {
        JarFile jar = jars.get(program);
        Map<String, byte[]> own = new TreeMap<>(corrected);
        own.keySet().removeIf(file -> jar == null || jar.getEntry(file) == null);
        if (own.isEmpty()) {
            return program;
        }
        return derive(program, "corrected", target -> {
            try (InputStream in = Files.newInputStream(program)) {
                Files.copy(in, target); // not with the permissions of the jar, which may be read-only
            }
            try (FileSystem copy = FileSystems.newFileSystem(target, (ClassLoader) null)) {
                for (Map.Entry<String, byte[]> type : own.entrySet()) {
                    Files.write(copy.getPath(type.getKey()), type.getValue());
                }
            }
        });
    }

    /** A correction is no edit, so both jars stand for the program as it came. */
    private Path derive(Path program, String purpose, Derived.Maker maker) throws IOException {
        Object[] contents = corrected.values().stream().map(Arrays::toString).toArray();
        Path jar = Derived.from(program, purpose + Digest.of(contents), maker);
        Derived.noteOriginal(jar, program);
        return jar;
    }

    private Optional<JarFile> findJarWith(String file) {
        return jars.values().stream().filter(jar -> jar.getEntry(file) != null).findFirst();
    }

    private byte[] read(String type) {
        String file = type + ".class";
        if (corrected.containsKey(file)) {
            return corrected.get(file);
        }
        JarFile jar = findJarWith(file).orElseThrow(() -> new Unfit("No jar of the job has " + type));
        try (InputStream in = jar.getInputStream(jar.getEntry(file))) {
            if (jar.getManifest() != null && isSealedOrSigned(jar)) {
                throw new Unfit("The jar with " + type + " is sealed or signed");
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Java would refuse the corrected class beside the others of its package. */
    private static boolean isSealedOrSigned(JarFile jar) throws IOException {
        return "true".equalsIgnoreCase(jar.getManifest().getMainAttributes().getValue("Sealed"))
                || !jar.getManifest().getEntries().isEmpty()
                        && jar.stream().anyMatch(entry -> entry.getName().endsWith(".SF"));
    }

    @Override
    public void close() throws IOException {
        for (JarFile jar : jars.values()) {
            jar.close();
        }
    }
}
