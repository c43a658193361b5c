package dev.waterwheel.launcher.patch;

import static dev.waterwheel.launcher.patch.Code.call;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.jars.Derived;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PatchesTest {
    private static final String GREETER = "library/Greeter";

    @TempDir
    Path directory;

    private Path library;

    public static final class Hooks {
        private Hooks() {}

        public static Object sign(String text, String name) {
            return text + " from " + name;
        }
    }

    @BeforeEach
    void buildLibrary() throws IOException {
        Path source = Files.writeString(
                directory.resolve("Greeter.java"),
                "package library; public class Greeter implements java.util.function.UnaryOperator<String> {"
                        + " private String name = \"Ann\"; public String apply(String text) { return text.trim(); } }");
        library = directory.resolve("library.jar");
        String in = directory.toString();
        assertEquals(0, runTool("javac", "--release", "11", "-proc:none", "-d", in, source.toString()));
        assertEquals(0, runTool("jar", "cf", library.toString(), "-C", in, "library"));
    }

    private static int runTool(String name, String... args) {
        return ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, args);
    }

    private static void sign(Patch patch) {
        patch.in(GREETER, "apply").afterCall("trim", call(Hooks.class, "sign", "result", "this.name"));
    }

    @Test
    @SuppressWarnings("unchecked")
    void aProgramThatHasTheClassItselfIsCorrectedAndStaysTheSameProgram() throws Exception {
        List<Path> classPath = new ArrayList<>();
        try (Patches patches = new Patches(List.of(library))) {
            assertTrue(patches.correct("no name", PatchesTest::sign));
            classPath.add(patches.writeProgram(library));
            classPath.addAll(patches.writeLibraries(library));
        }
        for (Path jar : classPath) {
            assertNotEquals(library, jar);
            assertEquals(library, Derived.originalOf(jar));
        }
        try (URLClassLoader withoutLauncher =
                new URLClassLoader(Derived.urls(classPath).toArray(URL[]::new), null)) {
            Object greeter = withoutLauncher
                    .loadClass("library.Greeter")
                    .getConstructor()
                    .newInstance();
            assertEquals("Hello from Ann", ((UnaryOperator<String>) greeter).apply(" Hello "));
        }
    }

    @Test
    void aCorrectionIsNotInForceIfFlinkHasTheClassItself() throws Exception {
        List<Path> classPath = new ArrayList<>();
        try (Patches patches = new Patches(List.of(library))) {
            patches.correct("no name", PatchesTest::sign);
            classPath.addAll(patches.writeLibraries(library));
        }
        classPath.add(library);
        assertTrue(isInForce(List.of(), classPath));
        assertFalse(isInForce(List.of(library), classPath));
        assertFalse(isInForce(List.of(), List.of(library)));
    }

    private static boolean isInForce(List<Path> ofFlink, List<Path> ofJob) throws Exception {
        try (URLClassLoader flink = new URLClassLoader(Derived.urls(ofFlink).toArray(URL[]::new), null);
                URLClassLoader job = new URLClassLoader(Derived.urls(ofJob).toArray(URL[]::new), flink)) {
            return Patches.isInForce(
                    job.loadClass("library.Greeter").getConstructor().newInstance(), GREETER, Hooks.class);
        }
    }

    @Test
    void aCorrectionThatFitsInPartChangesNothing() throws IOException {
        try (Patches patches = new Patches(List.of(library))) {
            for (Code unfit :
                    List.of(call(Hooks.class, "sign", "result", "this.gone"), call(Hooks.class, "sign", "result"))) {
                assertFalse(patches.correct("no name", patch -> {
                    sign(patch);
                    patch.in(GREETER, "apply").atReturn(unfit);
                }));
            }
            assertFalse(patches.correct(
                    "no call", patch -> patch.in(GREETER, "apply").afterCall("strip", Code.evaluate("result"))));
            assertEquals(List.of("no name", "no name", "no call"), patches.listOmitted());
            assertEquals(List.of(), patches.writeLibraries(library));
            assertEquals(library, patches.writeProgram(library));
        }
    }
}
