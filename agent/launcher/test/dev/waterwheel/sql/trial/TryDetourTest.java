package dev.waterwheel.sql.trial;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.StatementException;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;

class TryDetourTest {
    private static final String NUMBERS = "CREATE TABLE numbers (n BIGINT) WITH ('connector' = 'datagen')";
    private static final String SHOP = "CREATE TABLE shop (n BIGINT) WITH ('connector' = 'oracle-cdc')";
    private static final String SINK = "CREATE TABLE sink (n BIGINT) WITH ('connector' = 'without-a-jar')";

    /** Each output by its name, and whether it changes. */
    private static String outputsOf(String... script) {
        TryDetour detour = TryDetour.plan(new Request(), new Configuration(), Scripts.of(script));
        return detour.outputs.stream()
                .map(output -> output.name + " " + output.changes)
                .collect(Collectors.joining(", "));
    }

    private static void assertRefused(String why, String... script) {
        String message =
                assertThrows(StatementException.class, () -> outputsOf(script)).getMessage();
        assertTrue(message.contains(why), message);
    }

    @Test
    void eachInsertHasAnOutputAndNoConnector() {
        assertEquals(
                "sink false, sink true",
                outputsOf(
                        NUMBERS,
                        SHOP,
                        SINK,
                        "CREATE VIEW unused AS SELECT * FROM shop",
                        "INSERT INTO sink SELECT n FROM numbers",
                        "INSERT INTO sink SELECT COUNT(*) FROM numbers"));
    }

    @Test
    void aSourceThatCanChangeSomethingIsRefusedByName() {
        String insert = "INSERT INTO sink SELECT n FROM shop";
        assertRefused("line 3, column 1: a try does not read the table shop", SHOP, SINK, insert);
        assertRefused("takes a replication slot", SHOP, SINK, "USE MODULES core", insert);
        assertRefused("'rabbitmq' is not known", SHOP.replace("oracle-cdc", "rabbitmq"), SINK, insert);
        assertRefused(
                "'sqlserver-cdc'",
                NUMBERS,
                SINK,
                "INSERT INTO sink SELECT n FROM numbers /*+ OPTIONS('connector' = 'sqlserver-cdc') */");
    }

    @Test
    void aSourceIsReadOnlyIfItsConnectorSaysHow() {
        String insert = "INSERT INTO sink SELECT n FROM numbers";
        assertEquals("sink false", outputsOf(NUMBERS.replace("datagen", "diary"), SINK, insert));
        assertRefused(
                "its connector 'oracle' is not known to change nothing. It reads diary, kafka, upsert-kafka, filesystem, jdbc,"
                        + " postgres-cdc, mysql-cdc, datagen, and the catalogs of Paimon, Iceberg and JDBC. Use `waterwheel test`",
                NUMBERS.replace("datagen", "oracle"),
                SINK,
                insert);
    }

    /** The test has no jar of Paimon, so each attempt to open the catalog fails. */
    @Test
    void aLakeIsOpenedOnlyIfTheScriptNeedsWhatItHas() {
        String lake = "CREATE CATALOG lake WITH ('type' = 'paimon')";
        String table = "CREATE TABLE IF NOT EXISTS lake.shop.copied (n BIGINT)";
        String insert = "INSERT INTO lake.shop.copied SELECT n FROM numbers";
        assertEquals("copied false", outputsOf(NUMBERS, lake, table, insert));
        assertRefused("identifier 'paimon'", NUMBERS, lake, insert);
        assertRefused("identifier 'paimon'", SINK, lake, table, "INSERT INTO sink SELECT n FROM lake.shop.copied");
    }

    @Test
    void aSinkThatOnlyAppendsRefusesUpdatesAsItsConnectorWould() {
        assertRefused(
                "sink 'sink' doesn't support consuming update changes",
                NUMBERS,
                SINK.replace("'without-a-jar'", "'kafka', 'format' = 'json'"),
                "INSERT INTO sink SELECT COUNT(*) FROM numbers");
    }
}
