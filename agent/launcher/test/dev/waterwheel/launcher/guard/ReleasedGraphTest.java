package dev.waterwheel.launcher.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** graph-6bb4da7f.json is what the launcher of that release saved for this program, on Flink 2.3. */
class ReleasedGraphTest {
    private static final String SUMS = "SUM(pieces), SUM(cents)";

    @TempDir
    Path storage;

    private Path file;
    private ProgramGraph released;

    private static final class Count extends RichMapFunction<Long, Long> {
        @Override
        public Long map(Long number) throws IOException {
            return getRuntimeContext()
                    .getState(new ValueStateDescriptor<>("seen", Long.class))
                    .value();
        }
    }

    /** Has a query of the Table API, and a function of the DataStream API. */
    private static ProgramGraph program(String sums) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration());
        env.setParallelism(1);
        env.fromSequence(1, 9)
                .uid("numbers")
                .keyBy(number -> 0)
                .map(new Count())
                .uid("count")
                .sinkTo(new DiscardingSink<>())
                .uid("discard");
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        tables.executeSql(
                "CREATE TABLE scans (thing STRING, pieces BIGINT, cents BIGINT) WITH ('connector' = 'filesystem',"
                        + " 'source.monitor-interval' = '1s', 'format' = 'csv', 'path' = '/scans')");
        tables.executeSql("CREATE TABLE sums (thing STRING, a BIGINT, b BIGINT) WITH ('connector' = 'blackhole')");
        tables.createStatementSet()
                .addInsertSql("INSERT INTO sums SELECT thing, " + sums + " FROM scans GROUP BY thing")
                .attachAsDataStream();
        return Runs.describe(env.getStreamGraph(), Digest.of(sums));
    }

    @BeforeEach
    void readFromTheStorage() throws IOException {
        file = Files.createDirectory(storage.resolve("graphs")).resolve("t2-r3.json");
        try (InputStream in = ReleasedGraphTest.class.getResourceAsStream("graph-6bb4da7f.json")) {
            Files.copy(in, file);
        }
        released = GraphStore.read(storage.toUri() + "savepoints/t2-r3-1/savepoint-a");
    }

    private Comparison compareWith(ProgramGraph now) {
        now.flink = released.flink; // the tests also run on other versions
        return new Comparison(released, now, Runs.held(program(SUMS), released), new Consent(Runs.allowing()));
    }

    @Test
    void eachFieldThatTheRulesUseIsRead() throws IOException {
        JsonNode saved = Answer.JSON.readTree(file.toFile());
        saved.path("operators")
                .forEach(operator -> ((ObjectNode) operator)
                        .put("edition", "")
                        .putNull("traits")
                        .remove("opaque"));
        released.operators.forEach(operator -> operator.words = new TreeSet<>(operator.words));

        assertEquals(saved, Answer.JSON.valueToTree(released));
    }

    @Test
    void theSameProgramKeepsItsState() {
        assertEquals(
                List.of(
                        "Source: Sequence Source (uid numbers): keeps its state",
                        "Map (uid count): keeps its state",
                        "Source: scans: keeps its state",
                        "GroupAggregate: keeps its state"),
                compareWith(program(SUMS)).lines());
    }

    /** The launcher of release eebb9ee4 computed this id. */
    @Test
    void aChangeKeepsTheIdThatAReleaseHasShown() {
        ProgramGraph now = program(SUMS);
        now.operators.removeIf(operator -> operator.label.equals("Map (uid count)"));

        assertEquals("9918fbe557db", compareWith(now).id());
    }

    @Test
    void stateThatAConsentKeepsGetsAnotherEdition() {
        ProgramGraph before = program(SUMS);
        ProgramGraph now = program("SUM(cents), SUM(pieces)");
        Comparison kept =
                Runs.compare(before, now, "id", Runs.compare(before, now).id(), "state", "keep");

        List<ProgramGraph.Operator> renewed = new ArrayList<>(kept.restored().values());
        renewed.removeAll(kept.continuedEditions().keySet());
        assertEquals(1, renewed.size());
        assertEquals("GroupAggregate", renewed.get(0).label);
    }

    @Test
    void aFunctionNamesItsState() {
        ProgramGraph.Operator saved = released.operators.stream()
                .filter(operator -> operator.label.equals("Map (uid count)"))
                .findFirst()
                .orElseThrow();

        assertTrue(Words.has(saved.words, "seen"));
        assertFalse(Words.has(saved.words, "basket"));
    }

    @Test
    void sumsThatChangePlacesAreRefused() {
        JsonNode answer = Answer.JSON.valueToTree(
                compareWith(program("SUM(cents), SUM(pieces)")).answer());

        assertEquals(
                List.of("GroupAggregate, whose query differs"),
                answer.path("lost").findValuesAsText("name"));
    }
}
