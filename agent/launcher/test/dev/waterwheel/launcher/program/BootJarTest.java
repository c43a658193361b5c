package dev.waterwheel.launcher.program;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.waterwheel.launcher.Packed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BootJarTest {
    private static final String LAUNCHER = "org.springframework.boot.loader.launch.JarLauncher";

    @TempDir
    Path directory;

    private Path boot;
    private Path plain;

    @BeforeEach
    void pack() throws IOException {
        plain = Packed.jar(directory, Map.of("shop/Other.class", ""));
        boot = Packed.jar(
                directory,
                Map.of(
                        "META-INF/MANIFEST.MF", "Start-Class: shop.App\n",
                        "META-INF/services/java.nio.file.spi.FileSystemProvider", "",
                        "org/springframework/boot/loader/launch/JarLauncher.class", "",
                        "BOOT-INF/classes/shop/", "",
                        "BOOT-INF/classes/shop/App.class", "",
                        "BOOT-INF/classes/shop/Other.class", "",
                        "BOOT-INF/lib/rates.jar", "rates"));
    }

    @Test
    void isTakenApart() throws IOException {
        BootJar found = BootJar.find(List.of(boot), "");
        assertEquals("shop.App", found.entryClass);
        assertEquals(
                Set.of("META-INF/MANIFEST.MF", "shop/", "shop/App.class", "shop/Other.class"),
                Packed.entries(found.classes).keySet());
        assertEquals("rates", Files.readString(found.libraries.get(0)));
    }

    @Test
    void runsTheNamedClassUnlessThatIsTheLauncherOfBoot() throws IOException {
        assertEquals("shop.Other", BootJar.find(List.of(boot), "shop.Other").entryClass);
        assertEquals("shop.App", BootJar.find(List.of(boot), LAUNCHER).entryClass);
    }

    @Test
    void isFoundBehindOtherJarsAsInThePodsOfASharedFlink() throws IOException {
        Path damaged = Files.writeString(directory.resolve("damaged.jar"), "no jar");
        assertEquals("shop.App", BootJar.find(List.of(plain, damaged, directory, boot), "shop.App").entryClass);
    }

    @Test
    void doesNotReplaceTheProgramOfAnotherJob() throws IOException {
        assertNull(BootJar.find(List.of(plain, boot), ""));
        assertNull(BootJar.find(List.of(plain, boot), "shop.Other"));
        assertNull(BootJar.find(List.of(plain, boot), "dev.waterwheel.sql.Sql"));
    }
}
