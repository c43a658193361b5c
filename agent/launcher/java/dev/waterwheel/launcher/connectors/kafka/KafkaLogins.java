package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.launcher.jars.Jar;
import dev.waterwheel.launcher.jars.JarCache;
import dev.waterwheel.launcher.jars.Jars;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassWriter;
import org.apache.flink.shaded.asm9.org.objectweb.asm.MethodVisitor;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;

/**
 * Lets a login for Kafka name its class in both ways. Some jars of the connector have Kafka's classes under a shaded name, and
 * others under the plain one. The missing name becomes a subclass, so it also works in a login that comes from a Secret.
 */
final class KafkaLogins {
    private static final String PLAIN = "org/apache/kafka/common/security/";
    private static final String SHADED = "org/apache/flink/kafka/shaded/" + PLAIN;
    private static final List<String> CLASSES = List.of("plain/PlainLoginModule", "scram/ScramLoginModule",
            "oauthbearer/OAuthBearerLoginModule", "oauthbearer/OAuthBearerLoginCallbackHandler");

    private KafkaLogins() {}

    /** A jar with the names that a class path lacks; none if it has both or neither. */
    static synchronized List<Path> aliases(List<URL> classPath) throws IOException {
        Map<String, String> parents = new TreeMap<>();
        try (URLClassLoader loader = new URLClassLoader(classPath.toArray(new URL[0]), KafkaLogins.class.getClassLoader())) {
            for (String name : CLASSES) {
                boolean plain = loader.getResource(PLAIN + name + ".class") != null;
                boolean shaded = loader.getResource(SHADED + name + ".class") != null;
                if (plain != shaded) {
                    parents.put((plain ? SHADED : PLAIN) + name, (plain ? PLAIN : SHADED) + name);
                }
            }
        }
        if (parents.isEmpty()) {
            return List.of();
        }
        Path jar = Files.createDirectories(Jars.DIRECTORY).resolve("kafka-logins-" + Jar.hash(parents.toString()) + ".jar");
        if (!JarCache.touch(jar)) {
            Path part = jar.resolveSibling("kafka-logins.part");
            try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(part))) {
                for (Map.Entry<String, String> alias : parents.entrySet()) {
                    out.putNextEntry(new ZipEntry(alias.getKey() + ".class"));
                    out.write(subclass(alias.getKey(), alias.getValue()));
                }
            }
            Files.move(part, jar, StandardCopyOption.ATOMIC_MOVE);
        }
        return List.of(jar);
    }

    private static byte[] subclass(String name, String parent) {
        ClassWriter type = new ClassWriter(0);
        type.visit(Opcodes.V1_8, Opcodes.ACC_PUBLIC | Opcodes.ACC_SUPER, name, null, parent, null);
        MethodVisitor constructor = type.visitMethod(Opcodes.ACC_PUBLIC, "<init>", "()V", null, null);
        constructor.visitCode();
        constructor.visitVarInsn(Opcodes.ALOAD, 0);
        constructor.visitMethodInsn(Opcodes.INVOKESPECIAL, parent, "<init>", "()V", false);
        constructor.visitInsn(Opcodes.RETURN);
        constructor.visitMaxs(1, 1);
        constructor.visitEnd();
        type.visitEnd();
        return type.toByteArray();
    }
}
