package dev.waterwheel.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.plan.PlanStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogChangesTest {
    private static final String CREATE = "CREATE TABLE lake.`default`.t (n INT) WITH ('connector' = 'blackhole')";
    private static final String DROP = "DROP TABLE IF EXISTS lake.`default`.t";

    /** Each class but Flink's own counts as lasting. */
    private final GenericInMemoryCatalog lake = new GenericInMemoryCatalog("lake") {};

    private PlanStore store;

    @BeforeEach
    void openStore(@TempDir Path job) throws IOException {
        store = new PlanStore(
                new Configuration().set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, job.toUri() + "t1/r1/checkpoints"));
    }

    private CatalogChanges run(CatalogChanges changes, String... statements) {
        TableEnvironmentImpl tables = TableEnvironmentImpl.create(EnvironmentSettings.inStreamingMode());
        tables.registerCatalog("lake", lake);
        Order order = new Order(tables, false);
        Scripts.of(statements).forEach(statement -> changes.run(statement, tables, order));
        return changes;
    }

    private CatalogChanges start(String... statements) throws IOException {
        return run(CatalogChanges.real(store.doneStatements(), store::markDone), statements);
    }

    private static List<Integer> lines(Set<Statement> statements) {
        return statements.stream().map(statement -> statement.line).collect(Collectors.toList());
    }

    @Test
    void aDryRunChangesNoLastingCatalog() throws Exception {
        start(CREATE);
        CatalogChanges dry = run(
                CatalogChanges.dryRun(Set.of()),
                DROP,
                CREATE.replace(".t ", ".u "),
                CREATE.replace("lake.`default`.", ""));
        assertEquals(List.of("t"), lake.listTables("default"));
        assertEquals(List.of(1, 2), lines(dry.pending));
    }

    @Test
    void aDropRunsOnceHoweverItIsWritten() throws Exception {
        start(DROP, CREATE);
        CatalogChanges again = start("drop table lake.`default`.`t`");
        assertEquals(List.of(1), lines(again.skipped));
        assertEquals(List.of("t"), lake.listTables("default"));
    }

    @Test
    void theNextStartSkipsTheJobsOwnCreateAndAlter() throws IOException {
        String alter = "ALTER TABLE lake.`default`.t ADD m INT";
        start(CREATE, alter);
        assertEquals(List.of(1, 2), lines(start(CREATE, alter).skipped));
    }

    @Test
    void withoutARecordWhatALastingCatalogNoLongerTakesHasRun() throws IOException {
        String added = "ALTER TABLE lake.`default`.t ADD m INT";
        String next = "ALTER TABLE t ADD k INT";
        start(CREATE, added);
        CatalogChanges tried = run(CatalogChanges.mayHaveRun(), CREATE, added, "USE CATALOG lake", next, next);
        assertEquals(List.of(1, 2, 5), lines(tried.skipped));
        assertEquals(List.of(4), lines(tried.pending));
    }

    @Test
    void withoutARecordATableOfTheScriptItselfMustStillFit() {
        String own = CREATE.replace("lake.`default`.", "");
        for (String wrong : List.of(own, "ALTER TABLE t ADD n INT")) {
            Exception failure =
                    assertThrows(RuntimeException.class, () -> run(CatalogChanges.mayHaveRun(), own, wrong));
            assertTrue(Cause.telling(failure).contains("already exists"), Cause.telling(failure));
        }
    }

    @Test
    void aTableOfAnotherJobIsNotTakenForTheOwn() throws IOException {
        start(CREATE);
        Exception failure = assertThrows(RuntimeException.class, () -> run(CatalogChanges.dryRun(Set.of()), CREATE));
        assertTrue(Cause.telling(failure).contains("already exists"), Cause.telling(failure));
    }

    @Test
    void aChangedCreateAfterASkippedDropSaysWhatToDo() throws IOException {
        start(DROP, CREATE);
        String message = assertThrows(RuntimeException.class, () -> start(DROP, CREATE.replace("n INT", "m INT")))
                .getMessage();
        assertTrue(message.endsWith("write ALTER TABLE, or drop the table yourself"), message);
    }
}
