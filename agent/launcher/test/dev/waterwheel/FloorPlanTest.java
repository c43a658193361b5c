package dev.waterwheel;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The floor plan of docs/ARCHITECTURE.md. */
class FloorPlanTest {
    private static final List<String> ROOTS = List.of("dev.waterwheel.launcher", "dev.waterwheel.sql");

    @Test
    void packagesHaveNoCircle() {
        slices().assignedFrom(new PackageOrRootClass())
                .should()
                .beFreeOfCycles()
                .check(Product.CLASSES);
    }

    @Test
    void neitherJarLinksToTheOther() {
        slices().matching("dev.waterwheel.(launcher|sql)..")
                .should()
                .notDependOnEachOther()
                .check(Product.CLASSES);
    }

    @Test
    void eachPackageIsSmallAndSaysWhatItPromises() {
        Map<String, Long> sizes = Product.CLASSES.stream()
                .filter(Product::hasOwnFile)
                .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));
        sizes.forEach((name, size) -> {
            assertTrue(size <= (ROOTS.contains(name) ? 45 : 25), name + " has " + size + " classes: split it");
            assertTrue(
                    Files.exists(Product.directoryOf(name).resolve("package-info.java")),
                    name + " has no package-info.java");
        });
    }

    @Test
    void theRootsHaveOnlyWhatOthersKnowByName() throws IOException {
        Set<String> strangers = Product.CLASSES.stream()
                .filter(type -> Product.hasOwnFile(type) && (ROOTS.contains(type.getPackageName()) || hasMain(type)))
                .map(JavaClass::getName)
                .collect(Collectors.toCollection(TreeSet::new));
        strangers.removeAll(readKnownNames());
        assertEquals(Set.of(), strangers, "Move these into a package, or add them to known-names.txt");
    }

    @Test
    void eachNameThatOthersKnowStays() throws IOException {
        Set<String> gone = readKnownNames();
        gone.removeIf(Product.CLASSES::contain);
        assertEquals(Set.of(), gone, "Agents and runners of other releases need these classes under these names");
    }

    @Test
    void onlyTheListKnowsTheConnectors() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..connectors.*..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("dev.waterwheel..connectors.*..")
                .check(Product.CLASSES);
    }

    private static boolean hasMain(JavaClass type) {
        return type.tryGetMethod("main", String[].class).isPresent();
    }

    private static Set<String> readKnownNames() throws IOException {
        return Files.readAllLines(Path.of("test/dev/waterwheel/known-names.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> "dev.waterwheel." + line)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A root has both the entry points above all packages and the exceptions below them, so each of its classes counts alone. */
    private static final class PackageOrRootClass implements SliceAssignment {
        @Override
        public SliceIdentifier getIdentifierOf(JavaClass type) {
            if (!type.getName().startsWith("dev.waterwheel.")) {
                return SliceIdentifier.ignore();
            }
            boolean isInRoot = ROOTS.contains(type.getPackageName());
            return SliceIdentifier.of(isInRoot ? type.getName().split("\\$")[0] : type.getPackageName());
        }

        @Override
        public String getDescription() {
            return "packages, and the classes of the roots";
        }
    }
}
