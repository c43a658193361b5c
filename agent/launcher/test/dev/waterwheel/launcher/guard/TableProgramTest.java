package dev.waterwheel.launcher.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.tool.Digest;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.node.ObjectNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.bridge.java.StreamStatementSet;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Edits of programs of the Table API, as the real planner builds them. Each operator that can have state has some. */
class TableProgramTest {
    private static final String SUMS =
            "INSERT INTO sums SELECT thing, SUM(pieces), SUM(cents) FROM scans WHERE cents > 5 GROUP BY thing";
    private static final String NOT_KNOWN =
            ": not known: the program has changed, and its graph does not show all of its tables and queries";
    private static final String SWAPPED = SUMS.replace("SUM(pieces), SUM(cents)", "SUM(cents), SUM(pieces)");

    /** Takes statements, and settings as key=value. The settings "path" and "format" are those of the source. */
    private static ProgramGraph program(String... parts) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration());
        env.setParallelism(1);
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        Stream.of(parts)
                .filter(part -> !part.startsWith("INSERT"))
                .map(part -> part.split("="))
                .forEach(pair -> tables.getConfig().set(pair[0], pair[1]));
        String path = tables.getConfig().getConfiguration().getString("path", "/scans");
        String format = tables.getConfig().getConfiguration().getString("format", "csv");
        tables.executeSql(
                "CREATE TABLE scans (thing STRING, pieces BIGINT, cents BIGINT) WITH ('connector' = 'filesystem',"
                        + " 'source.monitor-interval' = '1s', 'format' = '" + format + "', 'path' = '" + path + "')");
        tables.executeSql("CREATE TABLE sums (thing STRING, a BIGINT, b BIGINT) WITH ('connector' = 'blackhole')");
        StreamStatementSet inserts = tables.createStatementSet();
        Stream.of(parts).filter(part -> part.startsWith("INSERT")).forEach(inserts::addInsertSql);
        inserts.attachAsDataStream();
        return Runs.describe(env.getStreamGraph(), Digest.of((Object[]) parts));
    }

    private static JsonNode compare(ProgramGraph before, ProgramGraph now, String... allowed) {
        return Answer.JSON.valueToTree(Runs.compare(before, now, allowed).answer());
    }

    private static String id(ProgramGraph before, ProgramGraph now) {
        return compare(before, now).at("/change/id").asText();
    }

    @Test
    void sumsThatChangePlacesAreRefused() {
        JsonNode answer = compare(program(SUMS), program(SWAPPED));

        assertEquals(
                List.of("GroupAggregate, whose query differs"),
                answer.path("lost").findValuesAsText("name"));
        assertEquals("[\"GroupAggregate\"]", answer.at("/change/empty").toString());
        assertTrue(answer.at("/change/keep").asBoolean());
        assertEquals("Source: scans" + NOT_KNOWN, answer.at("/statements/0").asText());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cents > 5 | cents > 6 | whose input has another filter | true",
                "WHERE cents > 5 | '' | whose input has another filter | true",
                "SUM(cents) | AVG(cents) | whose query differs | false"
            })
    void anotherQueryIsRefused(String old, String edited, String reason, boolean keep) {
        JsonNode answer = compare(program(SUMS), program(SUMS.replace(old, edited)));

        assertTrue(answer.at("/lost/0/name").asText().startsWith("GroupAggregate, " + reason), answer.toString());
        assertEquals(keep, answer.at("/change/keep").asBoolean());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "table.local-time-zone=Asia/Tokyo | GroupAggregate, whose table.local-time-zone was default and is Asia/Tokyo",
                "table.exec.state.ttl=1 s | GroupAggregate, whose table.exec.state.ttl was 0 ms and is 1000 ms",
                "path=/other | Source: scans, which reads another path, topic, server or table"
            })
    void anotherSettingIsRefused(String setting, String reason) {
        List<String> reasons =
                compare(program(SUMS), program(SUMS, setting)).path("lost").findValuesAsText("name");

        assertTrue(reasons.contains(reason), reasons.toString());
    }

    @Test
    void theSameProgramKeepsItsState() {
        assertEquals(
                List.of("Source: scans: keeps its state", "GroupAggregate: keeps its state"),
                Runs.compare(program(SUMS), program(SUMS)).lines());
    }

    @Test
    void editsElsewhereRestoreTheStateButProveNothing() {
        ProgramGraph before = program(SUMS);
        for (ProgramGraph now : List.of(
                program(SUMS, "format=json"),
                program(SUMS, "table.exec.state.ttl=0 s"),
                program(SUMS, "table.exec.resource.default-parallelism=3"),
                program(SUMS.replace("SUM(cents)", "SUM(cents) * 2").replace("SUM(pieces)", "SUM(pieces) AS total")),
                program("INSERT INTO sums SELECT * FROM scans", SUMS))) {
            Comparison comparison = Runs.compare(before, now);

            List<String> lines = comparison.lines();
            assertEquals(
                    2, lines.stream().filter(line -> line.endsWith(NOT_KNOWN)).count(), lines.toString());
            assertEquals(2, comparison.restored().size());
        }
    }

    @Test
    void anotherFlinkProvesNothing() {
        ProgramGraph now = program(SUMS);
        now.flink = "9.9";
        String verdict = ": not known: Flink 9.9 may plan its query or lay out its state in another way";

        assertEquals(
                List.of("Source: scans" + verdict, "GroupAggregate" + verdict),
                Runs.compare(program(SUMS), now).lines());
    }

    /** Writes a query into a table of files, and into a sink of the DataStream API. */
    private static ProgramGraph withSinks(String digest) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration());
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        tables.createTemporaryView("numbers", env.fromSequence(1, 9).uid("numbers"));
        tables.executeSql(
                "CREATE TABLE copy (n BIGINT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '/copy')");
        tables.createStatementSet()
                .addInsertSql("INSERT INTO copy SELECT f0 FROM numbers")
                .attachAsDataStream();
        tables.toDataStream(tables.sqlQuery("SELECT f0 + 1 FROM numbers"))
                .sinkTo(FileSink.forRowFormat(new Path("/rows"), new SimpleStringEncoder<Row>())
                        .build())
                .uid("rows");
        return Runs.describe(env.getStreamGraph(), digest);
    }

    @Test
    void noSinkBehindAQueryIsProven() {
        List<String> lines =
                Runs.compare(withSinks("first"), withSinks("second")).lines();

        assertEquals("Source: Sequence Source (uid numbers): keeps its state", lines.get(0));
        assertTrue(lines.contains("StreamingFileWriter" + NOT_KNOWN), lines.toString());
        assertTrue(lines.contains("Sink: Writer (uid rows)" + NOT_KNOWN), lines.toString());
        assertTrue(lines.stream().skip(1).allMatch(line -> line.endsWith(NOT_KNOWN)), lines.toString());
    }

    @Test
    void aSavedGraphMayHaveFieldsThatAreGone(@TempDir File snapshot) throws IOException {
        ProgramGraph now = program(SUMS);
        JsonNode saved = Answer.JSON.valueToTree(now);
        saved.get("operators").forEach(operator -> ((ObjectNode) operator).put("opaque", false));
        Answer.JSON.writeValue(new File(snapshot, GraphStore.EXPORTED), saved);

        ProgramGraph read = GraphStore.read(snapshot.toString());

        assertEquals(Answer.JSON.writeValueAsString(now), Answer.JSON.writeValueAsString(read));
    }

    @Test
    void aliasesThatChangePlacesAreRefusedWhereTheyAreRead() {
        String nested =
                "INSERT INTO sums SELECT 'all', SUM(%s), SUM(%s) FROM (SELECT SUM(pieces) AS %1$s, SUM(cents) AS %2$s FROM scans GROUP BY thing)";

        JsonNode answer = compare(program(String.format(nested, "x", "y")), program(String.format(nested, "y", "x")));

        assertEquals(
                "[\"GroupAggregate\",\"GroupAggregate #2\"]",
                answer.at("/change/empty").toString());
    }

    @Test
    void aNewTotalIsRefusedOnlyOverRowsThatChange() {
        String overSums = SUMS.replace("INSERT INTO sums", "INSERT INTO sums SELECT 'all', SUM(a), SUM(b) FROM (")
                + ") AS t (thing, a, b)";
        ProgramGraph before = program(SUMS);

        JsonNode appended = compare(before, program(SUMS, SUMS.replace("SUM(", "MAX(")));
        JsonNode changing = compare(before, program(overSums));

        assertEquals("[]", appended.get("lost").toString());
        assertEquals(
                "GroupAggregate #2: starts empty", appended.at("/statements/2").asText());
        assertEquals(
                List.of(
                        "GroupAggregate, which shares changing rows with a refused operator",
                        "GroupAggregate #2, which is new, and may get changes of rows that it has not seen"),
                changing.path("lost").findValuesAsText("name"));
    }

    @Test
    void aTotalOfAChangelogStartsEmptyWithItsSource() {
        ProgramGraph before = program(SUMS, "format=debezium-json");
        ProgramGraph now = program(SUMS.replace("> 5", "> 1"), "format=debezium-json");
        String id = id(before, now);

        assertEquals(
                Map.of(), Runs.compare(before, now, "id", id, "state", "empty").restored());
        assertEquals(
                2,
                Runs.compare(before, now, "id", id, "state", "keep").restored().size());
    }

    @Test
    void statementsThatChangePlacesTakeTheirStateWithThem() {
        String most = SUMS.replace("SUM(", "MAX(");
        ProgramGraph now = program(most, SUMS);

        Map<Held, ProgramGraph.Operator> restored =
                Runs.compare(program(SUMS, most), now).restored();

        assertEquals(3, restored.size());
        restored.forEach((state, operator) -> assertEquals(state.writer.lineage, operator.lineage));
        assertEquals(
                2,
                restored.keySet().stream()
                        .filter(state -> !state.id.equals(restored.get(state).id))
                        .count());
    }

    private static ProgramGraph mixed(String query, String word) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration());
        StreamTableEnvironment tables = StreamTableEnvironment.create(env);
        tables.createTemporaryView(
                "numbers",
                env.fromSequence(1, 9).uid("numbers").map(n -> n + word).name(word));
        tables.toChangelogStream(tables.sqlQuery(query)).map(row -> word).print();
        return Runs.describe(env.getStreamGraph(), query + word);
    }

    @Test
    void aMixedProgramIsRefusedForItsQueryAlone() {
        String query = "SELECT MIN(f0), MAX(f0) FROM numbers";
        ProgramGraph before = mixed(query, "first");

        JsonNode otherFunctions = compare(before, mixed(query, "second"));
        JsonNode otherQuery = compare(before, mixed("SELECT MAX(f0), MIN(f0) FROM numbers", "first"));

        assertEquals("[]", otherFunctions.get("lost").toString());
        assertTrue(
                otherFunctions.at("/statements/1").asText().startsWith("GroupAggregate: not known"),
                otherFunctions.toString());
        assertEquals(
                List.of("GroupAggregate, whose query differs"),
                otherQuery.path("lost").findValuesAsText("name"));
    }

    @Test
    void theSameProgramIsNeverRefused() {
        ProgramGraph before = program(SUMS);
        ProgramGraph now = program(SUMS.replace("> 5", "> 1700000000"));
        now.program = before.program;

        JsonNode answer = compare(before, now);

        assertEquals("[]", answer.get("lost").toString());
        assertTrue(answer.at("/statements/1").asText().startsWith("GroupAggregate: not known"), answer.toString());
    }

    @Test
    void aSnapshotWithoutAGraphIsNotKnown() {
        Comparison comparison = new Comparison(
                null, program(SWAPPED), Runs.held(program(SUMS), null), new Consent(new Configuration()));

        assertEquals(List.of(), comparison.answer().get("lost"));
        assertFalse(comparison.answer().toString().contains("keeps its state"));
    }

    @Test
    void aConsentHoldsForOneChange() {
        ProgramGraph before = program(SUMS);
        ProgramGraph swapped = program(SWAPPED);
        ProgramGraph filtered = program(SWAPPED.replace("> 5", "> 6"));
        String id = id(before, swapped);

        assertEquals(
                id, id(program(SUMS, "table.exec.resource.default-parallelism=3"), program(SWAPPED, "rebuilt=true")));
        assertEquals(
                1,
                Runs.compare(before, swapped, "id", id, "state", "empty")
                        .restored()
                        .size());
        assertEquals(
                2,
                Runs.compare(before, swapped, "id", id, "state", "keep")
                        .restored()
                        .size());
        assertEquals(
                "", Runs.compare(before, filtered, "id", id, "state", "keep").accepted());
        assertEquals(
                "", Runs.compare(swapped, before, "id", id, "state", "keep").accepted());
        StateRefused refused = assertThrows(StateRefused.class, Runs.compare(before, swapped)::refuseUnlessAccepted);
        assertTrue(refused.getMessage().endsWith("whose query differs [change " + id + "; ways: empty, keep]"));
    }

    @Test
    void allowNonRestoredStateOnlyDropsStateWithoutAnOperator() {
        ProgramGraph before = program(SUMS);

        assertEquals(
                "", Runs.compare(before, program(SWAPPED), "allow-loss", "true").accepted());
        assertEquals(
                "allowNonRestoredState",
                Runs.compare(before, program("INSERT INTO sums SELECT * FROM scans"), "allow-loss", "true")
                        .accepted());
    }
}
