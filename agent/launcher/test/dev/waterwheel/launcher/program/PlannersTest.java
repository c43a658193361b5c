package dev.waterwheel.launcher.program;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.launcher.Packed;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlannersTest {
    private static final String FACTORIES = "META-INF/services/org.apache.flink.table.factories.Factory";

    @TempDir
    Path directory;

    @Test
    void aFatJarKeepsAllButThePlanner() throws IOException {
        Map<String, String> content = Map.of(
                FACTORIES,
                "org.apache.flink.table.planner.delegation.DefaultExecutorFactory\nshop.Orders",
                "A.class",
                "a");
        Path fat = Packed.jar(directory, content);
        assertEquals(Map.of(FACTORIES, "shop.Orders", "A.class", "a"), Packed.entries(Planners.hide(fat)));
        assertEquals(content, Packed.entries(fat));
    }

    @Test
    void otherEntriesOfAClassPathStay() throws IOException {
        List<URL> classPath = List.of(
                Packed.jar(directory, Map.of(FACTORIES, "shop.Orders")).toUri().toURL(),
                directory.toUri().toURL(),
                directory.resolve("absent.jar").toUri().toURL());
        assertEquals(classPath, Planners.hide(classPath));
    }
}
