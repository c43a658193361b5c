package dev.waterwheel.launcher.connectors.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassWriter;
import org.apache.flink.shaded.asm9.org.objectweb.asm.commons.ClassRemapper;
import org.apache.flink.shaded.asm9.org.objectweb.asm.commons.Remapper;

/**
 * Fits libraries for a Kafka login, such as that of Amazon MSK, to a connector that has Kafka's classes under shaded names.
 * Such a library implements Kafka's interfaces under the plain names, so it gets copies of its classes with the shaded ones.
 */
final class KafkaHandlers {
    private static final String PLAIN = "org/apache/kafka/";
    private static final String SHADING = "org/apache/flink/kafka/shaded/";
    private static final String CONNECTOR = "org/apache/flink/connector/kafka/source/KafkaSource.class";
    private static final String CLIENT = PLAIN + "clients/producer/KafkaProducer.class";

    /** Each version of Flink has an ASM that refuses the classes of later versions of Java. */
    private static final int VERSION_AT = 7, KNOWN_VERSION = 55;

    private KafkaHandlers() {}

    /**
     * Jars that must come before the libraries on the class path. There are none if a library has Kafka's plain client, which
     * needs the handlers as they are.
     */
    static List<Path> shaded(List<Path> libraries, List<Path> classPath) throws IOException {
        List<Path> jars = new ArrayList<>();
        if (libraries.isEmpty() || !connectorIsShaded(classPath) || hasPlainClient(libraries)) {
            return jars;
        }
        for (Path library : libraries) {
            Path jar = Derived.from(library, "shaded Kafka", target -> write(shadedClasses(library), target));
            try (JarFile zip = Derived.open(jar)) {
                if (zip != null && zip.size() > 0) {
                    jars.add(jar);
                }
            }
        }
        return jars;
    }

    private static boolean connectorIsShaded(List<Path> classPath) throws IOException {
        try (InputStream in = KafkaHandlers.class.getClassLoader().getResourceAsStream(CONNECTOR)) {
            if (in != null) {
                return mentions(in.readAllBytes(), SHADING);
            }
        }
        for (Path jar : classPath) {
            try (JarFile zip = Derived.open(jar)) {
                ZipEntry entry = zip == null ? null : zip.getEntry(CONNECTOR);
                if (entry != null) {
                    return mentions(zip.getInputStream(entry).readAllBytes(), SHADING);
                }
            }
        }
        return false;
    }

    private static boolean hasPlainClient(List<Path> libraries) throws IOException {
        for (Path library : libraries) {
            try (JarFile zip = Derived.open(library)) {
                if (zip != null && zip.getEntry(CLIENT) != null) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The classes of a library that use Kafka, by their files; none unless one of them is part of a login. */
    private static Map<String, byte[]> shadedClasses(Path library) throws IOException {
        Map<String, byte[]> classes = new TreeMap<>();
        boolean isLogin = false;
        try (JarFile zip = Derived.open(library)) {
            for (ZipEntry entry : zip == null ? List.<ZipEntry>of() : Collections.list(zip.entries())) {
                if (!entry.getName().endsWith(".class") || entry.getName().startsWith("META-INF/")) {
                    continue;
                }
                byte[] code;
                try (InputStream in = zip.getInputStream(entry)) {
                    code = in.readAllBytes();
                }
                if (mentions(code, PLAIN)) {
                    byte version = code[VERSION_AT];
                    code[VERSION_AT] = (byte) Math.min(version, KNOWN_VERSION);
                    ClassReader reader = new ClassReader(code);
                    code[VERSION_AT] = version;
                    isLogin |= isPartOfLogin(reader);
                    classes.put(entry.getName(), shade(reader));
                }
            }
        }
        return isLogin ? classes : Map.of();
    }

    private static boolean isPartOfLogin(ClassReader type) {
        return Stream.concat(Stream.ofNullable(type.getSuperName()), Stream.of(type.getInterfaces()))
                .anyMatch(parent -> parent.startsWith(PLAIN + "common/security/"));
    }

    private static byte[] shade(ClassReader reader) {
        ClassWriter writer = new ClassWriter(0);
        Remapper names = new Remapper() {
            @Override
            public String map(String name) {
                return name.startsWith(PLAIN) ? SHADING + name : name;
            }
        };
        reader.accept(new ClassRemapper(writer, names), 0);
        return writer.toByteArray();
    }

    private static boolean mentions(byte[] code, String name) {
        return new String(code, ISO_8859_1).contains(name);
    }

    private static void write(Map<String, byte[]> classes, Path target) throws IOException {
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(target))) {
            for (Map.Entry<String, byte[]> type : classes.entrySet()) {
                out.putNextEntry(new ZipEntry(type.getKey()));
                out.write(type.getValue());
            }
        }
    }
}
