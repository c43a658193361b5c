package dev.waterwheel.launcher.connectors.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.launcher.Packed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassReader;
import org.apache.flink.shaded.asm9.org.objectweb.asm.ClassWriter;
import org.apache.flink.shaded.asm9.org.objectweb.asm.Opcodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaHandlersTest {
    private static final String HANDLER = "org/apache/kafka/common/security/auth/AuthenticateCallbackHandler";
    private static final String SHADING = "org/apache/flink/kafka/shaded/";
    private static final int JAVA_11 = 55;

    @TempDir
    Path directory;

    private static String type(int version, String implemented) {
        ClassWriter type = new ClassWriter(0);
        type.visit(version, Opcodes.ACC_PUBLIC, "vendor/Login", null, "java/lang/Object", new String[] {implemented});
        return new String(type.toByteArray(), ISO_8859_1);
    }

    private Path library(int version, String implemented) throws IOException {
        return Packed.jar(
                directory,
                Map.of("vendor/Login.class", type(version, implemented), "vendor/Other.class", type(version, "Other")));
    }

    private List<Path> connector(String prefix) throws IOException {
        return List.of(Packed.jar(
                directory, Map.of("org/apache/flink/connector/kafka/source/KafkaSource.class", prefix + HANDLER)));
    }

    @Test
    void aHandlerGetsTheNamesOfAShadedConnector() throws IOException {
        Map<String, String> copies =
                Packed.entries(KafkaHandlers.shaded(List.of(library(JAVA_11, HANDLER)), connector(SHADING))
                        .get(0));
        assertEquals(Set.of("vendor/Login.class"), copies.keySet());
        assertArrayEquals(
                new String[] {SHADING + HANDLER},
                new ClassReader(copies.get("vendor/Login.class").getBytes(ISO_8859_1)).getInterfaces());
    }

    @Test
    void aHandlerOfALaterJavaKeepsItsVersion() throws IOException {
        int later = 99;
        Path copy = KafkaHandlers.shaded(List.of(library(later, HANDLER)), connector(SHADING))
                .get(0);
        assertEquals(later, Packed.entries(copy).get("vendor/Login.class").charAt(7));
    }

    @Test
    void librariesThatWorkAsTheyAreStay() throws IOException {
        Path plain = library(JAVA_11, HANDLER);
        Path client = Packed.jar(directory, Map.of("org/apache/kafka/clients/producer/KafkaProducer.class", ""));
        Path noLogin = library(JAVA_11, "org/apache/kafka/connect/storage/Converter");
        assertEquals(List.of(), KafkaHandlers.shaded(List.of(plain), connector("")));
        assertEquals(List.of(), KafkaHandlers.shaded(List.of(plain, client), connector(SHADING)));
        assertEquals(
                List.of(),
                KafkaHandlers.shaded(List.of(library(JAVA_11, SHADING + HANDLER), noLogin), connector(SHADING)));
    }
}
