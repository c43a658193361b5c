package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.launcher.state.PlainOptions;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlainExportTest {
    @Test
    void optionsHaveNoCredentialAndNoValueOfAVariable() throws IOException {
        PlainExport.Request request = Answer.JSON.treeToValue(
                SharedCases.of("plainexport.json", "requests").findFirst().orElseThrow(), PlainExport.Request.class);
        Map<String, String> effective = Map.of(
                "s3.secret-key", "hunter2",
                "table.catalog-store.jdbc.url", "hunter2",
                "table.exec.uid.generation", "ALWAYS",
                "table.exec.state.ttl", "1 d",
                "table.local-time-zone", "Asia/Tokyo",
                "state.backend.type", "rocksdb");
        PlainOptions options = new PlainOptions(effective, request.written, 3);
        assertEquals("1 d", options.values().get("table.exec.state.ttl"));
        assertEquals(
                "parallelism.default: '3'\nstate.backend.type: 'rocksdb'\n"
                        + "table.exec.state.ttl: '${TTL}'\ntable.local-time-zone: 'Asia/Tokyo'\n",
                options.asYaml());
    }
}
