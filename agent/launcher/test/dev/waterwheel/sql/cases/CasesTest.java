package dev.waterwheel.sql.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.detour.Cells;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;

class CasesTest {
    private static final String CLICKS = "CREATE TABLE clicks (id INT, p AS PROCTIME()) WITH ('connector' = 'kafka')";

    /** The text by which a test compares a value. */
    private static String compared(String type, String text) {
        LogicalType parsed = LogicalTypeParser.parse(type, CasesTest.class.getClassLoader());
        Object value = new Values(ZoneId.of("Asia/Tokyo")).read(text, parsed);
        return Cells.of(GenericRowData.of(value), List.of(parsed)).get(0);
    }

    @Test
    void valuesAreComparedByTheirType() {
        for (String[] one : new String[][] {
            {"BOOLEAN", "TRUE", "true"},
            {"TINYINT", " -007 ", "-7"},
            {"BIGINT", "9007199254740993.0", "9007199254740993"},
            {"DECIMAL(10, 2)", "1.5", "1.50"},
            {"DECIMAL(38, 10)", "1E-10", "0.0000000001"},
            {"DOUBLE", "1.50", "1.5"},
            {"FLOAT", "NaN", "NaN"},
            {"STRING", " 1.50", " 1.50"},
            {"TIME(0)", "9:30", "09:30:00"},
            {"TIMESTAMP(3)", "2025-01-31T14:30:00.000Z", "2025-01-31 14:30:00"},
            {"TIMESTAMP(9)", "1969-12-31 23:59:59.123456789", "1969-12-31 23:59:59.123456789"},
            {"TIMESTAMP_LTZ(3)", "2025-01-31 14:30", "2025-01-31 05:30:00Z"},
            {"TIMESTAMP_LTZ(3)", "2025-01-31 14:30:00.5+01", "2025-01-31 13:30:00.5Z"},
            {"BYTES", "AP8=", "AP8="},
            {"ARRAY<BIGINT>", "[100.0, null, \"2\"]", "[100,null,2]"},
            {"MAP<INT, DATE>", "{\"2\": null, \"1\": \"2025-01-31\"}", "{\"1\":\"2025-01-31\",\"2\":null}"},
            {
                "ROW<a DECIMAL(30, 1), b ROW<c INT>>",
                "{\"a\": 12345678901234567890}",
                "{\"a\":12345678901234567890.0,\"b\":null}"
            },
        }) {
            assertEquals(one[2], compared(one[0], one[1]), one[0]);
            assertEquals(one[2], compared(one[0], one[2]), one[0] + " is read back");
        }
    }

    @Test
    void aValueIsNeverRoundedOrGuessed() {
        for (String[] one : new String[][] {
            {"TINYINT", "128", "fits TINYINT"},
            {"INT", "1.5", "a whole number"},
            {"BIGINT", "1.23457E+11", "a whole number"},
            {"DECIMAL(4, 2)", "1.505", "fits DECIMAL(4, 2)"},
            {"DECIMAL(4, 2)", "100", "fits DECIMAL(4, 2)"},
            {"DECIMAL(20, 0)", "1.23457E+11", "may have lost digits"},
            {"FLOAT", "1e39", "fits FLOAT"},
            {"DOUBLE", "1e-400", "fits DOUBLE"},
            {"DOUBLE", "1d", "a number"},
            {"DATE", "01/02/2025", "such as 2025-01-31"},
            {"DATE", "2025-02-30", "such as 2025-01-31"},
            {"TIMESTAMP(3)", "2025-01-31 14:30:00+01:00", "without a time zone"},
            {"ARRAY<INT>", "[1] 2", "an array in JSON"},
            {"ARRAY<INT NOT NULL>", "[1, null]", "element 2: must not be NULL"},
            {"ROW<a ROW<b INT>>", "{\"a\": {\"b\": \"x\"}}", "a: b: must be a whole number"},
            {"ROW<a INT>", "{\"b\": 1}", "has no field b: its fields are a"},
        }) {
            String remedy = assertThrows(Values.Wrong.class, () -> compared(one[0], one[1]), one[1])
                    .getMessage();
            assertTrue(remedy.contains(one[2]), remedy);
        }
    }

    @Test
    void aTableHasTheChangesOfItsConnector() {
        assertEquals(ChangelogMode.insertOnly(), FileTable.changesOf(Map.of("connector", "jdbc"), true));
        assertEquals(ChangelogMode.all(), FileTable.changesOf(Map.of("connector", "mysql-cdc"), true));
        assertEquals(
                ChangelogMode.all(), FileTable.changesOf(Map.of("value.format", "debezium-avro-confluent"), false));
        ChangelogMode upserts = FileTable.changesOf(Map.of("connector", "upsert-kafka"), true);
        assertTrue(upserts.contains(RowKind.DELETE) && !upserts.contains(RowKind.UPDATE_BEFORE));
    }

    private static TestedScript plan(String... statements) {
        ObjectNode request = Cells.JSON.createObjectNode();
        request.putObject("config");
        request.putObject("variables");
        request.putObject("clock").put("time", "2025-01-01");
        request.set(
                "steps",
                Scripts.steps(
                        Stream.concat(Stream.of(CLICKS), Stream.of(statements)).toArray(String[]::new)));
        return new TestedScript(request);
    }

    private static String writing(String query) {
        return "CREATE TABLE t WITH ('connector' = 'jdbc') AS " + query;
    }

    @Test
    void whatCannotRunIsRefusedWithItsLine() {
        Map.of(
                        writing("SELECT id, COUNT(*) AS n FROM clicks GROUP BY id"),
                        "line 2, column 1: the connector jdbc refuses the table t: the query updates rows",
                        writing("SELECT id FROM clicks").replace("jdbc", "upsert-kafka"),
                        "line 2, column 1: the connector upsert-kafka refuses the table t: it needs a key",
                        writing("SELECT id FROM clicks").replace("jdbc", "filesystem"),
                        "Missing required options are: format",
                        writing(
                                "SELECT COUNT(*) AS n FROM TABLE(TUMBLE(TABLE clicks, DESCRIPTOR(p), INTERVAL '1' HOUR))"
                                        + " GROUP BY window_start, window_end"),
                        "line 2: INSERT INTO t has a window of processing time",
                        "CREATE CATALOG store WITH ('type' = 'hive')",
                        "line 2, column 1: a test opens no lasting catalog")
                .forEach((statement, wanted) -> {
                    String refusal = assertThrows(StatementException.class, () -> plan(statement))
                            .getMessage();
                    assertTrue(refusal.contains(wanted), refusal);
                });
    }

    @Test
    void aLakeHasTheTablesThatTheScriptCreates() {
        String lake = "CREATE CATALOG lake WITH ('type' = 'paimon', 'warehouse' = 's3://lake')";
        TestedScript script = plan(
                lake,
                "ALTER CATALOG lake SET ('warehouse' = 's3://other')",
                "USE lake.shop",
                "CREATE TABLE IF NOT EXISTS prices (id INT, PRIMARY KEY (id) NOT ENFORCED)",
                "CREATE TABLE IF NOT EXISTS lake.marts.copied (id INT) WITH ('bucket' = '2')",
                "ALTER TABLE lake.marts.copied ADD twice INT",
                "INSERT INTO lake.marts.copied SELECT id, 2 * id FROM prices");
        assertEquals(List.of("id", "twice"), script.written.get("copied").get(0).columns);
        assertTrue(script.detour.tables.get("prices").changes.contains(RowKind.DELETE));

        for (String undeclared : List.of(
                "INSERT INTO lake.shop.copied SELECT id FROM clicks",
                "ALTER TABLE lake.shop.copied ADD twice INT",
                writing("SELECT id FROM lake.shop.prices"))) {
            String refusal = assertThrows(StatementException.class, () -> plan(lake, undeclared))
                    .getMessage();
            assertTrue(refusal.contains("does not open the catalog lake, so declare"), refusal);
        }
    }

    @Test
    void aTableIsNotCheckedWithoutTheJarOfItsConnector() {
        assertEquals(Set.of("clicks", "t"), plan(writing("SELECT id FROM clicks")).detour.connectors.unchecked);
    }
}
