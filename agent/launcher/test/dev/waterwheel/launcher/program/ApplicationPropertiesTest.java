package dev.waterwheel.launcher.program;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApplicationPropertiesTest {
    private static final String OF_AMAZON = "application_properties_file = /etc/flink/application_properties.json\n";

    @TempDir
    Path files;

    @Test
    void aCopyOfTheJarNamesTheFileOfTheJob() throws IOException {
        Path file = writeProperties();
        Path jar = jarWith(OF_AMAZON + "own = 1");
        Path copy = new ApplicationProperties(files.toString()).redirect(jar);

        Properties settings = new Properties();
        try (ZipFile zip = new ZipFile(copy.toFile())) {
            settings.load(zip.getInputStream(zip.getEntry("config.properties")));
        }
        Files.delete(copy);
        assertEquals(Map.of("application_properties_file", file.toString(), "own", "1"), settings);
        assertEquals(jar, Derived.originalOf(copy));
    }

    @Test
    void otherJobsAndOtherJarsStayAsTheyAre() throws IOException {
        Path library = jarWith(OF_AMAZON);
        assertEquals(library, new ApplicationProperties(null).redirect(library));
        assertEquals(library, new ApplicationProperties(files.toString()).redirect(library));

        writeProperties();
        Path other = jarWith("application_properties_file = /opt/own.json");
        assertEquals(other, new ApplicationProperties(files.toString()).redirect(other));
    }

    private Path writeProperties() throws IOException {
        return Files.writeString(
                Files.createDirectories(files.resolve("etc/flink")).resolve("application_properties.json"), "[]");
    }

    private Path jarWith(String settings) throws IOException {
        Path jar = Files.createTempFile(files, "", ".jar");
        try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(jar))) {
            out.putNextEntry(new ZipEntry("config.properties"));
            out.write(settings.getBytes(UTF_8));
        }
        return jar;
    }
}
