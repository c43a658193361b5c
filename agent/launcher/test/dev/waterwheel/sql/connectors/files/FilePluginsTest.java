package dev.waterwheel.sql.connectors.files;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.planning.UsedTable;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.fs.UnsupportedFileSystemSchemeException;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.junit.jupiter.api.Test;

class FilePluginsTest {
    private static List<UsedTable> sink(String connector, String path) {
        Map<String, String> options = Map.of("connector", connector, "path", path);
        return List.of(new UsedTable(ObjectIdentifier.of("c", "d", "out"), options, true, List.of(), List.of()));
    }

    @Test
    void aTableOfFilesNeedsThePluginForItsPath() {
        Exception lack = assertThrows(
                UnsupportedFileSystemSchemeException.class, () -> FilePlugins.check(sink("filesystem", "gs://out/a")));

        assertTrue(lack.getMessage().startsWith("Could not find a file system implementation for scheme 'gs'"));
    }

    @Test
    void localFilesAndOtherConnectorsNeedNone() {
        assertDoesNotThrow(() -> FilePlugins.check(sink("filesystem", "/out/a")));
        assertDoesNotThrow(() -> FilePlugins.check(sink("paimon", "gs://out/a")));
    }
}
