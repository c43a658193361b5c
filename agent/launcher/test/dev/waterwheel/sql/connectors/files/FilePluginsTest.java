package dev.waterwheel.sql.connectors.files;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.connectors.Connectors;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.core.fs.UnsupportedFileSystemSchemeException;
import org.junit.jupiter.api.Test;

class FilePluginsTest {
    private static void check(String connector, String path) throws IOException {
        Connectors.find(connector).checkPlugin(Map.of("path", path));
    }

    @Test
    void aTableOfFilesNeedsThePluginForItsPath() {
        Exception lack =
                assertThrows(UnsupportedFileSystemSchemeException.class, () -> check("filesystem", "gs://out/a"));

        assertTrue(lack.getMessage().startsWith("Could not find a file system implementation for scheme 'gs'"));
    }

    @Test
    void localFilesAndOtherConnectorsNeedNone() {
        assertDoesNotThrow(() -> check("filesystem", "/out/a"));
        assertDoesNotThrow(() -> check("paimon", "gs://out/a"));
    }
}
