package dev.waterwheel.launcher.guard;

import static org.apache.flink.core.execution.SavepointFormatType.CANONICAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.Export;
import dev.waterwheel.launcher.Restorable;
import dev.waterwheel.launcher.SharedCases;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.windowing.assigners.TumblingProcessingTimeWindows;
import org.apache.flink.util.ExceptionUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks and starts of a DataStream program, with the snapshots of a real Flink. */
@Timeout(600)
@Tag("slow")
class StateGuardTest {
    private static final ClassLoader CLASSES = StateGuardTest.class.getClassLoader();

    /** By the uid of an operator: how many earlier numbers its state lacked at its first one. */
    private static final Map<String, CompletableFuture<Long>> MISSED = new ConcurrentHashMap<>();

    @TempDir
    Path storage;

    private int runs;

    /** The parts of the program that the tests edit. */
    private static final class Edit {
        String backend = "hashmap";
        String state = "basket";
        boolean textKey;
        boolean textWindow;
        boolean lacksOther;
        int days = 1;
        int maxOfFill;
        Map<String, String> options = Map.of();

        String[] command() {
            return new String[] {"Baskets", state, "" + textKey, "" + textWindow, "" + lacksOther, "" + days};
        }
    }

    public static class Basket {
        public long count;
    }

    private static final class Count extends RichMapFunction<Long, Long> {
        private final String uid;
        private final String name;
        private transient ValueState<Basket> state;

        Count(String uid, String name) {
            this.uid = uid;
            this.name = name;
        }

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>(name, Basket.class));
        }

        @Override
        public Long map(Long number) throws IOException {
            Basket value = Objects.requireNonNullElseGet(state.value(), Basket::new);
            MISSED.get(uid).complete(number - value.count++);
            state.update(value);
            return number;
        }
    }

    private Configuration config(Edit edit, String... allowed) {
        Configuration config = Runs.allowing(allowed);
        config.setString("state.backend.type", edit.backend);
        config.setString("parallelism.default", "1");
        config.setString("restart-strategy.type", "none");
        config.setString("rest.bind-address", "localhost");
        edit.options.forEach(config::setString);
        config.set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, storage.toUri() + "t1/r" + ++runs + "/checkpoints");
        return config;
    }

    private static StreamGraph graph(Edit edit, Configuration config) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config);
        DataStream<Long> numbers = env.fromSource(
                        new DataGeneratorSource<>(
                                n -> n, Long.MAX_VALUE, RateLimiterStrategy.perSecond(50), Types.LONG),
                        WatermarkStrategy.noWatermarks(),
                        "numbers")
                .uid("numbers");
        if (!edit.lacksOther) {
            numbers = numbers.keyBy(n -> 0).map(new Count("other", "seen")).uid("other");
        }
        numbers = (edit.textKey ? numbers.keyBy(n -> "") : numbers.keyBy(n -> 0))
                .map(new Count("fill", edit.state))
                .uid("fill");
        if (edit.maxOfFill > 0) {
            numbers.getTransformation().setMaxParallelism(edit.maxOfFill);
            numbers = numbers.rebalance(); // so it is alone in its task
        }
        DataStream<?> rows = edit.textWindow ? numbers.map(n -> "" + n) : numbers.map(n -> n);
        rows.keyBy(row -> 0)
                .window(TumblingProcessingTimeWindows.of(Duration.ofDays(edit.days)))
                .reduce((first, second) -> first)
                .name("Window")
                .uid("window")
                .sinkTo(new DiscardingSink<>());
        return env.getStreamGraph();
    }

    /** Starts from a snapshot, or without one if that is null, and stops when both counts have got a number. */
    private String run(Edit edit, String snapshot, SavepointFormatType format, String... allowed) throws Exception {
        Configuration config = config(edit, allowed);
        if (snapshot != null) {
            SavepointRestoreSettings.toConfiguration(SavepointRestoreSettings.forPath(snapshot), config);
        }
        StreamGraph graph = graph(edit, config);
        new StateGuard(config, edit.command()).start(graph, config, CLASSES);
        List.of("other", "fill").forEach(uid -> MISSED.put(uid, new CompletableFuture<>()));
        JobClient job =
                StreamExecutionEnvironment.createLocalEnvironment(config).executeAsync(graph);
        CompletableFuture.anyOf(MISSED.get("fill"), job.getJobExecutionResult()).get();
        while (true) {
            try {
                return job.stopWithSavepoint(false, storage.toUri() + "savepoints/t1-r" + runs + "-1", format)
                        .get();
            } catch (ExecutionException e) {
                if (!ExceptionUtils.stringifyException(e).contains("Not all required tasks are currently running")) {
                    throw e;
                }
            }
        }
    }

    private JsonNode check(Edit edit, String snapshot, ClassLoader classes) {
        Configuration config = config(edit);
        return Answer.JSON.valueToTree(
                new StateGuard(config, edit.command()).check(snapshot, graph(edit, config), classes));
    }

    private List<String> lines(Edit edit, String snapshot) {
        List<String> lines = new ArrayList<>();
        check(edit, snapshot, CLASSES).get("statements").forEach(line -> lines.add(line.asText()));
        return lines;
    }

    private String idOf(Edit edit, String snapshot) {
        return check(edit, snapshot, CLASSES).requiredAt("/change/id").asText();
    }

    private static Edit edit(Consumer<Edit> change) {
        Edit edit = new Edit();
        change.accept(edit);
        return edit;
    }

    @ParameterizedTest
    @CsvSource({"hashmap, CANONICAL", "hashmap, NATIVE", "rocksdb, CANONICAL", "rocksdb, NATIVE"})
    void aCheckSaysWhatItHasProven(String backend, SavepointFormatType format) throws Exception {
        String snapshot = run(edit(e -> e.backend = backend), null, format);

        assertTrue(lines(new Edit(), snapshot).stream().allMatch(line -> line.endsWith(": keeps its state")));
        assertEquals(
                List.of(
                        "Source: numbers (uid numbers): keeps its state",
                        "Map (uid other): not known: only its running code declares the state seen",
                        "Map (uid fill): not known: its code no longer names the state basket, and may never read it",
                        "Window (uid window): not known: it gets its state, but the code before it may compute other keys"),
                lines(edit(e -> e.state = "cart"), snapshot));
        assertEquals(
                "Window (uid window): not known: its windows differ from those in its state",
                lines(edit(e -> e.days = 2), snapshot).get(3));
        assertEquals(
                List.of("Window (uid window), whose state window-contents has another type"),
                check(edit(e -> e.textWindow = true), snapshot, CLASSES)
                        .path("lost")
                        .findValuesAsText("name"));

        ClassLoader withoutBasket = new ClassLoader(CLASSES) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.equals(Basket.class.getName())) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        JsonNode gone = check(edit(e -> e.days = 2), snapshot, withoutBasket);
        assertEquals(
                "Map (uid fill), whose state basket this program cannot read on Flink " + Restorable.flink()
                        + ": the class " + Basket.class.getName() + " is gone",
                gone.at("/lost/0/name").asText());
        assertFalse(gone.at("/change/keep").asBoolean());
    }

    @Test
    void emptyStartsOnlyTheNamedOperatorEmpty() throws Exception {
        String first = run(edit(e -> e.backend = "rocksdb"), null, SavepointFormatType.NATIVE);
        Edit otherKey = edit(e -> e.textKey = true);
        otherKey.backend = "rocksdb";
        String id = check(otherKey, first, CLASSES).at("/change/id").asText();

        StateRefused refused = assertThrows(
                StateRefused.class, () -> run(otherKey, first, SavepointFormatType.NATIVE, "id", id, "state", "keep"));
        assertTrue(refused.getMessage()
                .endsWith("Map (uid fill), whose key has another type [change " + id + "; ways: empty]"));

        String second = run(otherKey, first, SavepointFormatType.NATIVE, "id", id, "state", "empty");
        long missed = MISSED.get("fill").get();
        assertNotEquals(0, missed);
        assertEquals(0, MISSED.get("other").get());

        run(otherKey, second, SavepointFormatType.NATIVE, "id", id, "state", "empty");
        assertEquals(missed, MISSED.get("fill").get(), "the consent is used up");
        assertNotEquals(
                id, check(new Edit(), second, CLASSES).at("/change/id").asText(), "the way back is another change");
    }

    @Test
    void aConsentNamesTheStateThatItGivesUp() throws Exception {
        Edit removal = edit(e -> e.lacksOther = true);
        String first = run(new Edit(), null, CANONICAL);
        String id = idOf(removal, first);
        String restarted = run(new Edit(), first, CANONICAL);
        String edited = run(edit(e -> e.days = 2), restarted, CANONICAL);
        assertEquals(id, idOf(removal, edited));

        String removed = run(removal, edited, CANONICAL, "id", id, "state", "empty");
        String gatheredAnew = run(new Edit(), removed, CANONICAL);
        String nextId = idOf(removal, gatheredAnew);
        assertNotEquals(id, nextId);
        StateRefused refused = assertThrows(
                StateRefused.class, () -> run(removal, gatheredAnew, CANONICAL, "id", id, "state", "empty"));
        assertTrue(refused.getMessage().contains(nextId));

        Edit otherKey = edit(e -> e.textKey = true);
        assertEquals(idOf(otherKey, first), idOf(otherKey, gatheredAnew), "this state was never given up");
        assertNotEquals(id, idOf(removal, run(new Edit(), null, CANONICAL)), "after a start without state");
    }

    @Test
    void stateWithoutAnEditionKeepsItsIdOverARestart() throws Exception {
        Edit removal = edit(e -> e.lacksOther = true);
        String released = run(new Edit(), null, CANONICAL);
        Path graph = storage.resolve("graphs/t1-r1.json");
        Files.writeString(graph, Files.readString(graph).replaceAll(",\"edition\":\"\\w+\"", ""));
        assertFalse(Files.readString(graph).contains("edition"));

        assertEquals(idOf(removal, released), idOf(removal, run(new Edit(), released, CANONICAL)));
    }

    @ParameterizedTest
    @CsvSource({"hashmap, CANONICAL", "rocksdb, NATIVE"})
    void aRenamedStateIsNamed(String backend, SavepointFormatType format) throws Exception {
        String first = run(edit(e -> e.backend = backend), null, format);
        assertEquals(Map.of("operators", List.of(), "final", true), IdleStates.answer(first));

        Edit renamed = edit(e -> e.state = "cart");
        renamed.backend = backend;
        String second = run(renamed, first, format);

        assertEquals(
                List.of(Map.of("name", "Map (uid fill)", "states", "basket", "added", "cart", "abandoned", true)),
                IdleStates.answer(second).get("operators"));
    }

    @Test
    void aCheckFindsTheMaxParallelismThatFlinkRefuses() throws Exception {
        String snapshot = run(new Edit(), null, CANONICAL);
        Edit same = edit(e -> e.options = Map.of("pipeline.max-parallelism", "128"));
        Edit other = edit(e -> e.options = Map.of("pipeline.max-parallelism", "2"));
        JsonNode example = SharedCases.of("stop.json", "checked").findFirst().orElseThrow();

        assertTrue(mismatch(same, snapshot).isEmpty());
        assertEquals(example, mismatch(other, snapshot));
        assertStartFails(other, snapshot, "Max parallelism mismatch");

        StreamGraph ofSql = graph(other, config(other));
        ofSql.setJobName("{}");
        assertEquals(
                example,
                Answer.JSON
                        .readTree(KeyGroups.withMismatch(ofSql, snapshot, CLASSES))
                        .get("keyGroups"));
    }

    @Test
    void aCheckFindsMoreTasksThanKeyGroups() throws Exception {
        String snapshot = run(edit(e -> e.maxOfFill = 2), null, CANONICAL);
        Edit tooWide = edit(e -> e.options = Map.of("parallelism.default", "3"));

        assertTrue(mismatch(edit(e -> e.options = Map.of("parallelism.default", "2")), snapshot)
                .isEmpty());
        assertEquals(
                Answer.JSON.valueToTree(Map.of("saved", 2, "max", 0, "parallelism", 3)), mismatch(tooWide, snapshot));
        assertStartFails(tooWide, snapshot, "lower than the configured parallelism");
    }

    @Test
    void stateThatIsGivenUpSetsNoKeyGroups() throws Exception {
        String snapshot = run(edit(e -> e.maxOfFill = 2), null, CANONICAL);
        Edit wider = edit(e -> e.maxOfFill = 4);
        assertEquals(4, mismatch(wider, snapshot).path("max").asInt());

        wider.textKey = true;
        assertTrue(mismatch(wider, snapshot).isEmpty());
        run(wider, snapshot, CANONICAL, "id", idOf(wider, snapshot), "state", "empty");
        assertEquals(0, MISSED.get("other").get());
    }

    private JsonNode mismatch(Edit edit, String snapshot) {
        return check(edit, snapshot, CLASSES).required("keyGroups");
    }

    private void assertStartFails(Edit edit, String snapshot, String cause) {
        String failure =
                ExceptionUtils.stringifyException(assertThrows(Exception.class, () -> run(edit, snapshot, CANONICAL)));
        assertTrue(failure.contains(cause), failure);
    }

    @Test
    void aCanonicalSavepointTakesStateFromTheHeapToRocksDb() throws Exception {
        String onHeap = run(new Edit(), null, SavepointFormatType.CANONICAL);
        Edit rocksDb = edit(e -> e.backend = "rocksdb");

        assertEquals("Map (uid fill): keeps its state", lines(rocksDb, onHeap).get(2));
        run(rocksDb, onHeap, SavepointFormatType.NATIVE);
        assertEquals(0, MISSED.get("fill").get());
    }

    @Test
    void anExportCarriesTheGraphAndADamagedOneBlocksNoStart() throws Exception {
        String snapshot = run(new Edit(), null, SavepointFormatType.CANONICAL);
        Path exported = storage.resolve("exported");
        Export.savepoint(
                new org.apache.flink.core.fs.Path(snapshot), new org.apache.flink.core.fs.Path(exported.toUri()));
        assertEquals(
                "Map (uid fill): keeps its state",
                lines(new Edit(), exported.toString()).get(2));

        Files.writeString(exported.resolve(GraphStore.EXPORTED), "{");
        assertTrue(lines(new Edit(), exported.toString()).stream().allMatch(line -> line.contains(": not known: ")));
        run(new Edit(), exported.toString(), SavepointFormatType.CANONICAL);
        assertEquals(0, MISSED.get("fill").get());
    }
}
