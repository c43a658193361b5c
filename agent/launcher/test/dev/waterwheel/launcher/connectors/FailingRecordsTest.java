package dev.waterwheel.launcher.connectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.probe.StepChain;
import java.io.IOException;
import java.net.ConnectException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.util.Collector;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tries records on the operators that Flink's planner makes. */
class FailingRecordsTest {
    private static StreamGraph graph;

    public static class Ask extends ScalarFunction {
        private static final long serialVersionUID = 1;
        private static final AtomicInteger FLAKES = new AtomicInteger();

        public String eval(String key) throws IOException {
            if ("down".equals(key)) {
                throw new ConnectException();
            } else if ("flaky".equals(key) && FLAKES.incrementAndGet() % 2 == 1) {
                throw new IllegalStateException();
            }
            return key;
        }
    }

    @BeforeAll
    static void plan() {
        StreamExecutionEnvironment env =
                StreamExecutionEnvironment.getExecutionEnvironment(Configuration.fromMap(Map.of(
                        "table.exec.mini-batch.enabled", "true",
                        "table.exec.mini-batch.allow-latency", "1s",
                        "table.exec.mini-batch.size", "100")));
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        tables.createTemporaryFunction("ask", Ask.class);
        tables.executeSql("CREATE TABLE buys (k STRING, v STRING, t TIMESTAMP(3), WATERMARK FOR t AS t)"
                + " WITH ('connector' = 'datagen')");
        tables.executeSql("CREATE TABLE shares (k STRING, part INT) WITH ('connector' = 'blackhole')");
        tables.executeSql("CREATE TABLE copy (k STRING NOT NULL, t TIMESTAMP(3)) WITH ('connector' = 'blackhole')");
        tables.createStatementSet()
                .addInsertSql("INSERT INTO shares SELECT k, 100 / SUM(CAST(v AS INT)) FROM buys"
                        + " WHERE v <> 'left out' GROUP BY k")
                .addInsertSql("INSERT INTO copy SELECT ask(k), t FROM buys")
                .attachAsDataStream();
        graph = env.getStreamGraph();
    }

    @Test
    void listsJustTheRecordsThatFailBeforeTheFirstState() throws Exception {
        Map<String, Object> answer =
                search(4, "a 1", "a 1,5", "a 2,5", "a left out", "a 0", "{broken", "flaky 1", "null 1", "a 7");
        assertEquals("eu/buys:0:1-2+5+7", answer.get("seek"));
        String lines = answer.get("statements").toString();
        assertTrue(lines.startsWith("[4 of the 9 records after the newest snapshot fail"), lines);
        assertTrue(
                lines.contains("2 with NumberFormatException in a step behind table buys. The first is eu/buys:0:1:"),
                lines);
        assertTrue(
                lines.contains("1 with IOException in the format of table buys. The first is eu/buys:0:5: no row"),
                lines);
    }

    @Test
    void refusesMoreThanTheBoundAndNone() {
        String more = assertThrows(SeekRefused.class, () -> search(1, "a x", "a y", "a z"))
                .getMessage();
        assertTrue(more.startsWith("3 of the 3 records") && more.contains("--at-most is 1"), more);
        String none = assertThrows(SeekRefused.class, () -> search(1, "a 0")).getMessage();
        assertTrue(none.startsWith("0 of the 1 records") && none.contains("were not tried"), none);
    }

    @Test
    void aFailureOfAnotherSystemEndsTheSearch() {
        assertThrows(StepChain.StepFailed.class, () -> search(1, "down 1"));
    }

    private static Map<String, Object> search(int most, String... records) throws Exception {
        FailingRecords search = new FailingRecords(graph, most);
        try (StepChain chain = new StepChain(
                graph,
                graph.getStreamNode(graph.getSourceIDs().iterator().next()),
                RecordSteps::isStepOfSql,
                FailingRecordsTest.class.getClassLoader())) {
            for (int i = 0; i < records.length; i++) {
                int offset = i;
                search.tryRecord(chain, rows -> decode(records[offset], rows), 0)
                        .ifPresent(error -> search.add("eu/", "buys", "buys", 0, offset, error));
            }
        }
        return search.answer();
    }

    private static void decode(String record, Collector<Object> rows) throws IOException {
        String[] fields = record.split(" ", 2);
        if (fields.length < 2) {
            throw new IOException("no row");
        }
        StringData key = fields[0].equals("null") ? null : StringData.fromString(fields[0]);
        rows.collect(GenericRowData.of(key, StringData.fromString(fields[1]), TimestampData.fromEpochMillis(1)));
    }
}
