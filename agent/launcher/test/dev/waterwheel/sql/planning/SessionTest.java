package dev.waterwheel.sql.planning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.script.CatalogChanges;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionTest {
    private static final String SOURCE = "CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen',"
            + " 'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '3')";

    private static Session plan(String... statements) {
        Configuration config = new Configuration();
        config.setString("parallelism.default", "1");
        return new Session(config, Scripts.of(statements), CatalogChanges.dryRun(new HashSet<>()));
    }

    @Test
    void thePlannedJobRuns(@TempDir Path out) throws Exception {
        Session session = plan(
                SOURCE,
                "CREATE TABLE tens (n INT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '" + out + "')",
                "INSERT INTO tens SELECT n * 10 FROM numbers");
        StreamExecutionEnvironment.createLocalEnvironment(1).execute(session.job().graph);
        try (Stream<Path> files = Files.list(out)) {
            assertEquals(
                    List.of("10", "20", "30"),
                    Files.readAllLines(files.findFirst().orElseThrow()));
        }
    }

    @Test
    void anUnknownColumnIsRefusedWithItsPlace() {
        StatementException refusal = assertThrows(
                StatementException.class,
                () -> plan(
                        SOURCE,
                        "CREATE TABLE nowhere (n INT) WITH ('connector' = 'blackhole')",
                        "INSERT INTO nowhere SELECT m FROM numbers"));
        assertTrue(refusal.getMessage().startsWith("spec.sql: line 3, column 28: Column 'm'"), refusal.getMessage());
    }
}
