package dev.waterwheel.sql.script;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.planning.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OrderTest {
    private static final String BATCH = "SET 'execution.runtime-mode' = 'batch'";
    private static final String STREAMING = "SET 'execution.runtime-mode' = 'streaming'";

    private static String files(String name, String path, String more) {
        return "CREATE TABLE " + name + " (n INT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '" + path
                + "'" + more + ")";
    }

    /** The statements begin in line 5. */
    private static void check(String mode, String optionsOfB, String... statements) {
        List<String> script = new ArrayList<>(
                List.of(mode, files("a", "/data/a", ""), files("b", "/data/b", optionsOfB), files("c", "/data/c", "")));
        script.addAll(List.of(statements));
        new Session(new Configuration(), Scripts.of(script.toArray(String[]::new)), CatalogChanges.dryRun(Set.of()))
                .order.check(false);
    }

    private static void assertRefused(int line, String why, String mode, String... statements) {
        String message = assertThrows(StatementException.class, () -> check(mode, "", statements))
                .getMessage();
        assertTrue(message.startsWith("spec.sql: line " + line + ",") && message.contains(why), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {BATCH, STREAMING})
    void filesThatAreReadOnceCannotComeFromAnEarlierInsert(String mode) {
        assertRefused(
                6,
                "reads what the INSERT in line 5 writes",
                mode,
                "INSERT INTO b SELECT * FROM a",
                "INSERT INTO c SELECT * FROM b");
    }

    @Test
    void aStreamCanFollowAnEarlierInsert() {
        assertDoesNotThrow(() -> check(
                STREAMING,
                ", 'source.monitor-interval' = '1s'",
                "INSERT INTO b SELECT * FROM a",
                "INSERT INTO c SELECT * FROM b"));
    }

    @Test
    void neitherAViewNorAnotherNameHidesTheData() {
        assertRefused(
                8,
                "reads what the INSERT in line 7 writes",
                BATCH,
                files("part", "file:///data/b/day=1", ""),
                "CREATE VIEW v AS SELECT * FROM part",
                "INSERT INTO b SELECT * FROM a",
                "INSERT INTO c SELECT * FROM v");
    }

    @Test
    void aPathThatOnlyBeginsAlikeIsOtherData() {
        assertDoesNotThrow(() -> check(
                BATCH,
                "",
                files("bb", "/data/bb", ""),
                "INSERT INTO b SELECT * FROM a",
                "INSERT INTO c SELECT * FROM bb"));
    }

    @Test
    void aBatchJobCannotWriteWhatItStillReads() {
        assertRefused(
                6,
                "writes what the INSERT in line 5 reads",
                BATCH,
                "INSERT INTO b SELECT * FROM a",
                "INSERT INTO a SELECT * FROM c");
    }

    @Test
    void insertsIntoOneTableMayOnlyAppend() {
        assertDoesNotThrow(() -> check(BATCH, "", "INSERT INTO c SELECT * FROM a", "INSERT INTO c SELECT * FROM b"));
        assertRefused(
                6,
                "replace each other's rows",
                BATCH,
                "INSERT INTO c SELECT * FROM a",
                "INSERT OVERWRITE c SELECT * FROM b");
    }

    @Test
    void aTableHasOneDefinition() {
        assertRefused(
                6,
                "a table has one definition",
                STREAMING,
                "INSERT INTO b SELECT * FROM a",
                "ALTER TABLE a SET ('path' = '/data/other')",
                "INSERT INTO c SELECT * FROM a");
    }
}
