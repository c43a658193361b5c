package dev.waterwheel.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VariablesTest {
    @Test
    void theAgentsFileWinsOverTheEnvironment(@TempDir Path dir) throws IOException {
        Configuration config = new Configuration();
        config.setString(
                "waterwheel.variables",
                Files.writeString(dir.resolve("variables"), "PATH=a=b\nc\0EMPTY=\0")
                        .toString());
        Map<String, String> variables = Variables.of(config, new Start());
        assertEquals("a=b\nc", variables.get("PATH"));
        assertEquals("", variables.get("EMPTY"));
    }

    @Test
    void theTermIsTheJobsOwn() {
        Start start = new Start();
        start.term = 7;
        Map<String, String> variables = Variables.of(new Configuration(), start);
        assertEquals("7", variables.get("WATERWHEEL_TERM"));
        assertEquals(System.getenv("PATH"), variables.get("PATH"));
    }
}
