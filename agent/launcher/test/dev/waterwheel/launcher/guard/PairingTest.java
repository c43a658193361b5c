package dev.waterwheel.launcher.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;
import org.apache.flink.util.Collector;
import org.apache.flink.util.OutputTag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which operator of the DataStream API gets a state if uids are missing. */
class PairingTest {
    private static final String KEEPS = ": keeps its state";
    private static final String FIRST = "Keyed Reduce";
    private static final String SECOND = "Keyed Reduce #2";

    public static class Sale {
        public long shop;
        public long till;
        public long cents;
    }

    private static final class Split extends ProcessFunction<Long, Long> {
        @Override
        public void processElement(Long number, Context context, Collector<Long> out) {
            out.collect(number);
        }
    }

    /** Each word stands for an edit of the code. The options are each followed by their value. */
    private static ProgramGraph sales(String words, String... options) {
        Configuration config = Configuration.fromMap(Map.of("parallelism.default", "1"));
        for (int i = 0; i < options.length; i += 2) {
            config.setString(options[i], options[i + 1]);
        }
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config);
        boolean byTill = words.contains("by-till");
        long shops = words.contains("other-shops") ? 3 : 2;
        SingleOutputStreamOperator<Long> source = env.fromSequence(1, 9);
        DataStream<Long> numbers = words.contains("filter") ? source.filter(n -> n > 0) : source;
        SingleOutputStreamOperator<Sale> totals = (words.contains("map") ? numbers.map(n -> -n) : numbers)
                .map(n -> sale(n % shops))
                .assignTimestampsAndWatermarks(WatermarkStrategy.forMonotonousTimestamps())
                .keyBy(sale -> byTill ? sale.till : sale.shop)
                .sum(words.contains("other-sum") ? "till" : "cents")
                .name(words.contains("renamed") ? "sums" : "totals");
        SingleOutputStreamOperator<Sale> days = totals.keyBy(sale -> sale.shop)
                .window(TumblingEventTimeWindows.of(Duration.ofDays(1)))
                .reduce((first, second) -> second)
                .name("days");
        var sink = days.sinkTo(FileSink.forRowFormat(new Path("/days"), new SimpleStringEncoder<Sale>())
                        .build())
                .setParallelism(1);
        if (words.contains("uids")) {
            source.uid("s");
            totals.uid(words.contains("other-uids") ? "u" : "t");
            days.uid("d");
            sink.uid("f");
        }
        return Runs.describe(env.getStreamGraph(), words);
    }

    private static Sale sale(long shop) {
        Sale sale = new Sale();
        sale.shop = shop;
        return sale;
    }

    private static ProgramGraph branches(String program, Consumer<DataStream<Long>> build) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration());
        build.accept(env.setParallelism(1).fromSequence(1, 9));
        return Runs.describe(env.getStreamGraph(), program);
    }

    private static SingleOutputStreamOperator<Long> sum(DataStream<Long> numbers) {
        return numbers.keyBy(n -> n % 2).reduce(Long::sum);
    }

    private static DataStream<Long> above(long least, DataStream<Long> numbers) {
        return numbers.filter(n -> n > least);
    }

    /** As a launcher saved it that knew no traits. */
    private static ProgramGraph released(ProgramGraph graph) {
        graph.operators.forEach(operator -> operator.traits = null);
        return graph;
    }

    private static Comparison compare(ProgramGraph before, ProgramGraph now, String... allowed) throws IOException {
        ProgramGraph saved = Answer.JSON.readValue(Answer.JSON.writeValueAsBytes(before), ProgramGraph.class);
        return new Comparison(saved, now, Runs.held(before, saved), new Consent(Runs.allowing(allowed)));
    }

    /** The new labels by the old ones. */
    private static Map<String, String> moves(Comparison comparison) {
        comparison.refuseUnlessAccepted();
        Map<String, String> moves = new TreeMap<>();
        comparison.restored().forEach((state, operator) -> moves.put(state.label, operator.label));
        return moves;
    }

    private static void assertAllKept(Comparison comparison) {
        List<String> lines = comparison.lines();
        assertEquals(5, lines.stream().filter(line -> line.endsWith(KEEPS)).count(), lines.toString());
        assertFalse(comparison.restoredIds().entrySet().stream()
                .allMatch(id -> id.getKey().equals(id.getValue())));
    }

    private static void assertRefused(Comparison comparison, String reason, String ways) {
        String message = assertThrows(StateRefused.class, comparison::refuseUnlessAccepted)
                .getMessage();
        assertTrue(message.contains(reason) && message.endsWith("ways: " + ways + "]"), message);
    }

    @ParameterizedTest
    @CsvSource({"parallelism.default, 2", "pipeline.operator-chaining.enabled, false"})
    void otherChainsKeepAllState(String option, String value) throws IOException {
        assertAllKept(compare(sales("plain"), sales("plain", option, value)));
        assertAllKept(compare(sales("plain"), sales("filter", option, value)));
        assertAllKept(compare(released(sales("plain")), sales("plain", option, value)));
    }

    @ParameterizedTest
    @CsvSource({"uids", "filter", "uids filter renamed"})
    void harmlessEditsAndTheirRollbacksKeepAllState(String words) throws IOException {
        assertAllKept(compare(sales("plain"), sales(words)));
        assertAllKept(compare(sales(words), sales("plain")));
    }

    @ParameterizedTest
    @CsvSource({"plain, map", "uids, uids other-shops"})
    void otherRowsGetTheStateWithoutAPromise(String before, String now) throws IOException {
        Comparison comparison = compare(sales(before), sales(now));

        assertEquals(5, moves(comparison).size());
        assertTrue(comparison.lines().get(1).endsWith("may compute other keys"));
    }

    @ParameterizedTest
    @CsvSource({"plain, by-till", "uids, uids by-till", "plain, uids by-till"})
    void anotherKeyIsNeverCalledKept(String before, String now) throws IOException {
        assertRefused(compare(sales(before), sales(now)), "whose key selector has other code", "empty, keep");
        assertFalse(compare(released(sales(before)), sales(now)).lines().get(1).endsWith(KEEPS));
    }

    @Test
    void anUnprovenMatchNeedsAConsent() throws IOException {
        ProgramGraph now = sales("uids");
        for (ProgramGraph before : List.of(sales("other-sum"), sales("other-shops"), released(sales("plain")))) {
            Comparison asked = compare(before, now);
            assertRefused(
                    asked,
                    "totals (uid t), which is not proven to be an operator of the old program, since no uid links it to one. With keep it gets the state of the old totals (after ",
                    "empty, keep");

            Comparison kept = compare(before, now, "id", asked.id(), "state", "keep");
            assertEquals(5, moves(kept).size());
            kept.restored().forEach((state, operator) -> assertEquals(state.label, operator.name()));
            assertEquals(
                    1,
                    moves(compare(before, now, "id", asked.id(), "state", "empty"))
                            .size());
            assertEquals(1, moves(compare(before, now, "allow-loss", "true")).size());
        }
    }

    @Test
    void anotherUidGivesUpTheState() throws IOException {
        assertRefused(
                compare(sales("uids"), sales("other-uids")),
                "totals (uid t), which the new program does not have [",
                "empty");
    }

    @Test
    void withoutAGraphTheRefusalNamesTheUid() {
        Comparison comparison =
                new Comparison(null, sales("filter"), Runs.held(sales("plain"), null), new Consent(Runs.allowing()));

        assertRefused(comparison, "or cannot find without a uid", "empty");
    }

    @Test
    void branchesThatChangePlacesTakeTheirStateAlong() throws IOException {
        ProgramGraph before = branches("a", all -> List.of(1, 2).forEach(n -> sum(above(n, all))));
        ProgramGraph now = branches("b", all -> List.of(2, 1).forEach(n -> sum(above(n, all))));

        assertEquals(SECOND, moves(compare(before, now)).get(FIRST));
    }

    @Test
    void sideOutputsTellBranchesApart() throws IOException {
        assertEquals(
                SECOND,
                moves(compare(sides("late", "bad"), sides("bad", "late"))).get(FIRST));
    }

    private static ProgramGraph sides(String... tags) {
        return branches(tags[0], all -> {
            SingleOutputStreamOperator<Long> split = all.process(new Split());
            List.of(tags).forEach(tag -> sum(split.getSideOutput(new OutputTag<>(tag, all.getType()))));
        });
    }

    @Test
    void aPositionThatAnotherOperatorHasTakenCountsForNothing() throws IOException {
        ProgramGraph before = branches("a", all -> List.of("x", "y").forEach(name -> sum(all).name(name)));
        ProgramGraph now = branches("b", all -> List.of("y", "x").forEach(name -> sum(all).name(name)));

        assertEquals("x", moves(compare(before, now)).get("x"));
        assertRefused(
                compare(released(before), now), "With keep it gets the state of the old x (after ", "empty, keep");
    }

    @Test
    void keepFollowsTheStepsBeforeAnOperator() throws IOException {
        Comparison asked = compare(countAboveOne(), countAllAndAboveOne());
        Comparison kept = compare(countAboveOne(), countAllAndAboveOne(), "id", asked.id(), "state", "keep");

        assertEquals(SECOND, moves(kept).get(FIRST));
    }

    @Test
    void aGuessNamesTheLinesOfBothOperators() throws IOException {
        Comparison asked = compare(countAboveOne(), countAllAndAboveOne());
        JsonNode data = Answer.JSON.valueToTree(asked.answer().get("verdict"));
        JsonNode guessed = data.get("parts").get(2);
        String where = " \\(PairingTest.java:\\d+, after Filter at PairingTest.java:\\d+\\)";

        assertEquals(List.of("KeepsState", "New", "Refused"), data.findValuesAsText("outcome"));
        assertTrue(guessed.get("name").asText().matches(SECOND + where), guessed.toString());
        assertTrue(guessed.at("/ways/1/effect").asText().matches("you can .* the old " + FIRST + where + ", .*"));
        Throwable[] ofStart =
                assertThrows(StateRefused.class, asked::refuseUnlessAccepted).getSuppressed();
        assertEquals("the verdict: {\"verdict\":" + data + "}", ofStart[0].getMessage());
    }

    private static ProgramGraph countAboveOne() {
        return branches("a", all -> above(1, all).keyBy(n -> n % 2).reduce((count, n) -> count + 1));
    }

    /** The function is edited too, so no rule finds the old operator. */
    private static ProgramGraph countAllAndAboveOne() {
        return branches(
                "b",
                all -> List.of(all, above(1, all))
                        .forEach(numbers -> numbers.keyBy(n -> n % 2).reduce((count, n) -> 1 + count)));
    }

    @Test
    void twoMatchesProveNothing() throws IOException {
        ProgramGraph one = branches("a", PairingTest::sum);
        ProgramGraph two = branches("b", all -> List.of(1, 2).forEach(n -> sum(above(n, all))));

        assertRefused(compare(one, two), "no uid links", "empty, keep");
        assertRefused(compare(two, one), "no uid links", "empty");
    }

    @Test
    void equalOperatorsOfTheSameProgramKeepTheirOrder() throws IOException {
        ProgramGraph before =
                branches("a", all -> List.of(1, 1).forEach(n -> sum(all).print().setParallelism(n)));
        ProgramGraph now =
                branches("a", all -> List.of(2, 2).forEach(n -> sum(all).print().setParallelism(n)));

        assertNotEquals(before.operators.get(1).id, now.operators.get(1).id);
        assertEquals(SECOND, moves(compare(before, now)).get(SECOND));
    }

    @Test
    void anOperatorThatCommitsByItsIdDoesNotMoveUnasked() throws IOException {
        ProgramGraph now = sales("uids");
        now.operators.get(now.operators.size() - 1).commitsById = true;

        assertRefused(compare(sales("plain"), now), "repeat its last commit", "empty, keep");
        assertEquals(5, moves(compare(sales("uids"), now)).size());
    }
}
