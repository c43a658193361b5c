package dev.waterwheel.launcher.connectors;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectorsTest {
    public static final class Broken implements Connector {
        public Broken() {
            throw new NoSuchMethodError("a link to Flink");
        }
    }

    public static final class Sound implements Connector {}

    @Test
    void aConnectorThatCannotBeLoadedTakesNoOtherWithIt(@TempDir Path jar) throws IOException {
        Path list = Files.createDirectories(jar.resolve("META-INF/services")).resolve(Connector.class.getName());
        Files.write(list, List.of("no.such.Connector", Broken.class.getName(), Sound.class.getName()));
        try (URLClassLoader classes =
                new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
            List<Connector> loaded = Connectors.load(classes);
            assertEquals(Connectors.ALL.size() + 1, loaded.size());
            assertEquals(Sound.class, loaded.get(loaded.size() - 1).getClass());
        }
    }
}
