package dev.waterwheel;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.waterwheel.launcher.Launcher;
import java.nio.file.Path;

/** The classes of both jars, without those of tests. */
final class Product {
    static final JavaClasses CLASSES = new ClassFileImporter()
            .importUrl(Launcher.class.getProtectionDomain().getCodeSource().getLocation());

    private Product() {}

    static boolean hasOwnFile(JavaClass type) {
        return !type.getName().contains("$") && !type.getSimpleName().equals("package-info");
    }

    static Path directoryOf(String javaPackage) {
        return Path.of(
                javaPackage.startsWith("dev.waterwheel.sql") ? "sql/java" : "java", javaPackage.replace('.', '/'));
    }
}
