package dev.waterwheel.sql.plain;

import static dev.waterwheel.internals.GraphMembers.SAVED_MAX_PARALLELISM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plan.Likeness;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.Uids;
import dev.waterwheel.sql.planning.Layout;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Start;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlainPlanTest {
    private static final String SOURCE = "CREATE TABLE s (k INT) WITH ('connector' = 'datagen')";
    private static final String SINK_A = "CREATE TABLE a (k INT, n BIGINT) WITH ('connector' = 'blackhole')";
    private static final String SINK_B = "CREATE TABLE b (k INT) WITH ('connector' = 'blackhole')";
    private static final String COUNT = "INSERT INTO a SELECT k, COUNT(*) FROM s GROUP BY k";
    private static final String COPY = "INSERT INTO b SELECT k FROM s";
    private static final String SHARED_READERS = "table.optimizer.reuse-source-enabled";
    private static final String SHARED_STEPS = "table.optimizer.reuse-sub-plan-enabled";
    private static final String FILES = SOURCE.replace(
            "'datagen'", "'filesystem', 'format' = 'csv', 'path' = '/nowhere', 'source.monitor-interval' = '1 s'");
    private static final Map<String, String> VARIABLES = Map.of("SECRET", "hunter2", "WATERWHEEL_TERM", "3");

    private final Configuration ofJob = Configuration.fromMap(Map.of("parallelism.default", "1"));
    private final Configuration ofPlainFlink = new Configuration(ofJob);
    private Plan saved;
    private Snapshot snapshot;

    private void run(String... statements) {
        Session session = new Session(ofJob, Scripts.of(VARIABLES, statements), CatalogChanges.ranBefore());
        save(session.plan(new Plan()));
    }

    private void save(Plan plan) {
        saved = plan;
        Uids.generate(saved.operators, Set.of());
        snapshot = Snapshot.expectedOf(saved);
    }

    private JsonNode export(String... statements) {
        Start start = new Start();
        start.statements = Scripts.steps(statements);
        start.term = 3;
        return PlanStore.JSON.valueToTree(
                PlainPlan.answer(Scripts.of(VARIABLES, statements), start, ofPlainFlink, saved, snapshot));
    }

    private JsonNode runAndExport(String... statements) {
        run(statements);
        return export(statements);
    }

    private static JsonNode example(String name) throws IOException {
        return PlanStore.JSON
                .readTree(new File("../../flink/testdata/plainexport.json"))
                .required(name);
    }

    @Test
    void theAgentKnowsEachObstacle() throws IOException {
        assertEquals(example("kinds"), PlanStore.JSON.valueToTree(PlainObstacle.Kind.values()));
    }

    @Test
    void generatedRowsCannotGetTwoReaders() throws IOException {
        ofPlainFlink.setString(SHARED_READERS, "false");
        assertEquals(example("twoReaders"), runAndExport(SOURCE, SINK_A, SINK_B, COUNT, COPY));
    }

    @Test
    void twoReadersStayApart() {
        ofJob.setString(SHARED_READERS, "false");
        JsonNode answer = runAndExport(SOURCE, SINK_A, SINK_B, COUNT, COPY);
        assertTrue(answer.get("script").asText().startsWith("SET '" + SHARED_READERS + "' = 'false';"));
    }

    @Test
    void onlySomeReadersCanBecomeTwo(@TempDir File directory) {
        ofPlainFlink.setString(SHARED_READERS, "false");
        String files = SOURCE.replace("'datagen'", "'filesystem', 'format' = 'csv', 'path' = '" + directory + "'");
        List<String> states = runAndExport(files, SINK_A, SINK_B, COUNT, COPY).findValuesAsText("from");
        assertEquals(2, Collections.frequency(states, saved.operators.get(0).id));
        assertEquals(
                List.of("SOURCE"),
                runAndExport(SOURCE, SINK_A, SINK_B, COUNT, COPY).findValuesAsText("kind"));
    }

    @Test
    void afterAReplayEachInsertTakesThePositionOfItsOwnReader(@TempDir File directory) {
        String files = SOURCE.replace("'datagen'", "'filesystem', 'format' = 'csv', 'path' = '" + directory + "'");
        String[] script = {files, SINK_A, SINK_B, SINK_B.replace(" b ", " c "), COUNT, COPY, COPY.replace(" b ", " c ")
        };
        ofJob.setString(SHARED_READERS, "false");
        run(script);
        List<Plan.Operator> plainReaders = readers();

        Session replayed = new Session(ofPlainFlink, Scripts.of(script), CatalogChanges.ranBefore());
        save(replayed.plan(new Plan(), new Layout(List.of(1, 0, 0), "")));
        String shared = readers().get(0).id;
        String own = readers().get(1).id;
        Map<String, String> states = new HashMap<>();
        for (JsonNode operator : export(script).required("operators")) {
            states.put(operator.get("id").asText(), operator.get("from").asText());
        }
        assertEquals(
                List.of(own, shared, shared),
                plainReaders.stream().map(reader -> states.get(reader.position)).collect(Collectors.toList()));
    }

    private Plan planApart(List<Integer> readers, Plan before, String... script) {
        return new Session(ofJob, Scripts.of(script), CatalogChanges.ranBefore()).plan(before, new Layout(readers, ""));
    }

    private boolean willBeBlocked(Plan plan, String... script) throws IOException {
        return PlainPlan.willBeBlockedByReaders(
                plan, ofJob, options -> new Session(options, Scripts.of(script), CatalogChanges.ranBefore()));
    }

    @Test
    void afterAReplayEqualStepsStayApartAndSharedOnesGetCopies() throws IOException {
        String count = "INSERT INTO %s SELECT k, COUNT(*) FROM s WHERE k > 0 GROUP BY k";
        String[] script = {
            FILES,
            SINK_A,
            SINK_A.replace(" a ", " b "),
            SINK_A.replace(" a ", " c "),
            String.format(count, "a"),
            String.format(count, "b"),
            String.format(count, "c")
        };
        Plan replayed = planApart(List.of(1, 0, 0), new Plan(), script);
        assertFalse(willBeBlocked(replayed, script));
        save(replayed);
        JsonNode answer = export(script);

        assertTrue(answer.path("script").asText().startsWith("SET '" + SHARED_STEPS + "' = 'false';"), "" + answer);
        List<String> states = answer.findValuesAsText("from");
        List<Plan.Operator> holders =
                saved.operators.stream().filter(old -> old.stateful).collect(Collectors.toList());
        assertEquals(4, holders.size());
        holders.forEach(old -> assertEquals(old.feeds.size(), Collections.frequency(states, old.id), old.label));
    }

    /** Two readers of generated rows cannot take one position, so plain Flink must go on sharing. */
    @Test
    void aReplayThatBlocksTheExportIsToldAndAHintKeepsAllState() throws IOException {
        List<String> statements = new ArrayList<>(List.of(FILES, SOURCE.replace(" s ", " g "), SINK_A, SINK_B));
        List.of(" c ", " d ").forEach(name -> statements.add(SINK_B.replace(" b ", name)));
        statements.addAll(List.of(COUNT, COPY, "INSERT INTO c SELECT k FROM g", "INSERT INTO d SELECT k FROM g"));
        String[] script = statements.toArray(String[]::new);
        List<Integer> readers = List.of(1, 0, 0, 0);
        assertTrue(willBeBlocked(planApart(readers, new Plan(), script), script));
        save(planApart(readers, new Plan(), script));
        assertEquals(example("replayed"), export(script));

        save(planApart(readers, new Plan(), script));
        String[] hinted = script.clone();
        hinted[6] = COUNT.replace(" s ", " s /*+ OPTIONS('source.monitor-interval' = '2 s') */ ");
        Plan edited = planApart(readers, saved, hinted);
        Verdict verdict = new Verdict(
                new Matching(saved, edited, snapshot), new Likeness(true, false), Map.of(), Edit.NO_CONSENT);
        assertTrue(verdict.isProven());
        save(edited);
        assertTrue(export(hinted).path("script").asText().startsWith("CREATE TABLE"));
    }

    private List<Plan.Operator> readers() {
        return saved.operators.stream()
                .filter(operator -> operator.stateful && !operator.locations.isEmpty())
                .collect(Collectors.toList());
    }

    @Test
    void theScriptHasTheTermAndNoOtherValue() {
        String sink =
                "CREATE TABLE b (k INT) WITH ('connector' = 'print', 'print-identifier' = '$(SECRET)-$(WATERWHEEL_TERM)')";
        JsonNode answer = runAndExport("SET 'pipeline.name' = 'it's $(SECRET)'", SOURCE, sink, COPY);
        String script = answer.get("script").asText();
        assertTrue(script.startsWith("SET 'pipeline.name' = 'it''s ${SECRET}';\n"), script);
        assertTrue(script.contains("'${SECRET}-3'"), script);
        assertFalse(answer.toString().contains("hunter2"));
    }

    @Test
    void uidsThatCountThePlansOfAProcessAreLeftOut() {
        JsonNode without = runAndExport(SOURCE, SINK_A, COUNT);
        assertEquals(without, runAndExport("SET 'table.exec.uid.generation' = 'ALWAYS'", SOURCE, SINK_A, COUNT));
    }

    @Test
    void allOperatorsOfATaskGetTheMaxParallelismOfItsState() {
        String filtered = COPY + " WHERE k > 0";
        run(SOURCE, SINK_B, filtered);
        SAVED_MAX_PARALLELISM.set(snapshot.operators.get(saved.operators.get(0).id), 720);
        assertEquals(
                List.of("720", "720"),
                export(SOURCE, SINK_B, filtered)
                        .findValuesAsText("maxParallelism")
                        .subList(0, 2));
    }

    @Test
    void aSnapshotOfOtherStatementsIsRefused() {
        run(SOURCE, SINK_B, COPY);
        assertEquals(
                List.of("OTHER_SQL"),
                export(SOURCE, SINK_B, COPY + " WHERE k > 0").findValuesAsText("kind"));
    }

    @Test
    void anInsertMustMeanTheSameAtTheEnd() {
        for (String later : List.of("DROP TABLE s", "ALTER TABLE s SET ('rows-per-second' = '1')")) {
            assertEquals(
                    List.of("ORDER"), runAndExport(SOURCE, SINK_B, COPY, later).findValuesAsText("kind"));
        }
    }

    @Test
    void aTableFromAQueryLeavesOnlyAlone() {
        String create = "CREATE TABLE c WITH ('connector' = 'blackhole') AS SELECT k FROM s";
        assertEquals(
                SOURCE + ";\n\n" + create + ";\n",
                runAndExport(SOURCE, create).get("script").asText());
        assertEquals(
                List.of("TABLE_FROM_QUERY"),
                runAndExport(SOURCE, SINK_B, COPY, create).findValuesAsText("kind"));
    }
}
