package dev.waterwheel.sql.connectors.paimon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The class path has neither Paimon nor a plugin for S3, so a catalog that is not refused fails for lack of its factory. */
class S3OptionsTest {
    private static final String SERVER = "http://127.0.0.1:9000";
    private static final String OWN = ", 's3.endpoint' = '" + SERVER + "', 's3.access-key' = 'hidden'";
    private static final String NO_FACTORY = "Could not find any factory for identifier 'paimon'";

    private static String open(String options, Map<String, String> ofFlink, boolean isNewScript) {
        String script = "CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = 's3://lake/a'" + options + ")";
        CatalogChanges changes =
                isNewScript ? CatalogChanges.dryRunOfNewScript(Set.of()) : CatalogChanges.dryRun(Set.of());
        return assertThrows(
                        StatementException.class,
                        () -> new Session(Configuration.fromMap(ofFlink), Edit.statements(script), changes))
                .getMessage();
    }

    private static void assertSays(String wanted, String text) {
        assertTrue(text.contains(wanted), "want \"" + wanted + "\" in: " + text);
    }

    @Test
    void aCatalogThatWouldAskAmazonInPlaceOfItsServerIsNeverOpened() {
        String refusal = open(OWN, Map.of(), false);

        assertSays(
                "catalog lake is not opened: Paimon would ignore its options s3.access-key, s3.endpoint, and ask"
                        + " Amazon's S3. Move them to spec.flinkConfiguration",
                refusal);
        assertFalse(refusal.contains("hidden"), refusal);
    }

    @Test
    void otherIgnoredOptionsRefuseOnlyANewScript() {
        Map<String, String> ofFlink = Map.of("s3.endpoint", "http://localhost:9000");

        assertSays("ignore its options s3.access-key, s3.endpoint. Move", open(OWN, ofFlink, true));
        assertSays(NO_FACTORY, open(OWN, ofFlink, false));
    }

    @Test
    void optionsThatFlinkHasTooAreNoFault() {
        assertSays(NO_FACTORY, open(OWN, Map.of("fs.s3a.endpoint", SERVER, "s3.access.key", "hidden"), true));
        assertSays(NO_FACTORY, open("", Map.of(), true));
    }

    @Test
    void theLibraryReadsThemForItsOwnScheme(@TempDir Path library) throws IOException {
        Files.createFile(
                Files.createDirectories(library.resolve("org/apache/paimon/s3")).resolve("S3Loader.class"));
        try (URLClassLoader classes =
                new URLClassLoader(new URL[] {library.toUri().toURL()}, null)) {
            assertEquals("", findFault("s3://lake/a", classes));
            assertEquals("", findFault("file:/lake", getClass().getClassLoader()));
            assertSays("would ignore", findFault("s3a://lake/a", classes));
        }
    }

    private static String findFault(String warehouse, ClassLoader classes) {
        return new PaimonConnector()
                .findCatalogFault(Map.of("warehouse", warehouse, "s3.endpoint", SERVER), Map.of(), classes, true);
    }
}
