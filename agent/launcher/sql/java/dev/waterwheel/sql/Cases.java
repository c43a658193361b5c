package dev.waterwheel.sql;

import static dev.waterwheel.internals.PlannerMembers.IS_ROWTIME;
import static dev.waterwheel.internals.PlannerMembers.WINDOWING;
import static dev.waterwheel.internals.PlannerMembers.WINDOWING_OF_FUNCTION;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waterwheel.sql.cases.Case;
import dev.waterwheel.sql.cases.FileDetour;
import dev.waterwheel.sql.cases.FileTable;
import dev.waterwheel.sql.cases.FixedClock;
import dev.waterwheel.sql.cases.SerialRun;
import dev.waterwheel.sql.cases.Values;
import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.detour.DetourSink;
import dev.waterwheel.sql.detour.Output;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Cause;
import dev.waterwheel.sql.script.Statement;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;

/**
 * The program behind {@code waterwheel test}. It talks with internal/sqlcases in lines of JSON on its standard input and output: it
 * answers the script with its tables, and then each case with its results. It ends with its input.
 */
public final class Cases {
    public static final String NEEDS_CLOCK =
            "so a test cannot repeat its result. Use a column of event time with a WATERMARK";

    private static final Map<String, String> CLUSTER = Map.of(
            "rest.bind-address", "localhost",
            "web.submit.enable", "false",
            "jobmanager.bind-host", "localhost",
            "taskmanager.bind-host", "localhost",
            "taskmanager.memory.managed.size", "1g", // operators take it page by page
            "heartbeat.timeout", "1h",
            "pekko.ask.timeout", "5min");

    private static final PrintStream ANSWERS = new PrintStream(System.out, true, UTF_8);
    private static final BufferedReader REQUESTS = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    private static final CompletableFuture<Cases> PLANNED = new CompletableFuture<>();

    public final FileDetour detour = new FileDetour();
    public final Session session;
    public final ZoneId zone;

    /** The INSERTs of each table that is written, by its name. */
    public final Map<String, List<Output>> written = new TreeMap<>();

    Cases(JsonNode request) {
        request.path("unknown").forEach(name -> detour.unknownVariables.add(name.asText()));
        session = new Session(
                Configuration.fromMap(texts(request.get("config"))),
                Statement.all(request.get("steps"), texts(request.get("variables"))),
                CatalogChanges.dryRun(Set.of()),
                detour);
        String named = detour.config.get(TableConfigOptions.LOCAL_TIME_ZONE);
        zone = ZoneId.of(named.equals(TableConfigOptions.LOCAL_TIME_ZONE.defaultValue()) ? "UTC" : named);
        setClock(request.get("clock"));
        session.order.check(false);
        session.job().graph.getStreamNodes().forEach(this::refuseProcessingTime);
        for (Output output : detour.outputs) {
            List<Output> ofItsTable = written.computeIfAbsent(output.name, name -> new ArrayList<>());
            ofItsTable.add(output);
            if (!output.columns.equals(ofItsTable.get(0).columns)) {
                throw refusal(output, "writes a second table " + output.name + ". A test needs another name for it");
            }
        }
    }

    private void setClock(JsonNode clock) {
        try {
            Object time = new Values(zone).read(clock.get("time").asText(), new LocalZonedTimestampType());
            FixedClock.set(((TimestampData) time).toInstant().atZone(zone));
        } catch (Values.Wrong e) {
            throw new StatementException(
                    clock.get("file").asText() + ": " + clock.get("time") + ": " + e.getMessage(), null);
        }
    }

    public static void main(String[] args) {
        System.setOut(System.err); // a function may print
        new Thread(Cases::startFlink).start();
        try {
            Cases cases = new Cases(Cells.JSON.readTree(REQUESTS.readLine()));
            answer(cases.describe());
            PLANNED.complete(cases);
        } catch (Throwable e) { // also an AssertionError of the planner: Flink's threads would wait for good
            answer(Map.of("error", e instanceof StatementException ? e.getMessage() : Cause.telling(e)));
            Runtime.getRuntime().halt(0);
        }
    }

    private static void startFlink() {
        try {
            StreamExecutionEnvironment env =
                    StreamExecutionEnvironment.createLocalEnvironment(1, Configuration.fromMap(CLUSTER));
            env.fromSequence(0, 0).transform("cases", Types.LONG, new Host()).sinkTo(new DiscardingSink<>());
            env.execute();
        } catch (Exception | LinkageError e) {
            System.err.println(Cause.telling(e));
        }
        Runtime.getRuntime().halt(1);
    }

    /** The only operator that Flink runs itself. It lends its task to those of the script. */
    private static final class Host extends AbstractStreamOperator<Long> implements OneInputStreamOperator<Long, Long> {
        private static final long serialVersionUID = 1;

        @Override
        public void processElement(StreamRecord<Long> start) throws Exception {
            Cases cases = PLANNED.get();
            SerialRun run = new SerialRun(cases.session.job().graph, getContainingTask());
            for (String line = REQUESTS.readLine(); line != null; line = REQUESTS.readLine()) {
                answer(new Case(cases, run).answer(Cells.JSON.readTree(line)));
            }
            Runtime.getRuntime().halt(0);
        }
    }

    private static void answer(Object answer) {
        ANSWERS.println(Cells.json(answer));
    }

    private static Map<String, String> texts(JsonNode object) {
        Map<String, String> all = new HashMap<>();
        object.fieldNames().forEachRemaining(key -> all.put(key, object.get(key).asText()));
        return all;
    }

    Map<String, Object> describe() {
        return Map.of(
                "unchecked",
                detour.connectors.unchecked,
                "withoutGroup",
                detour.connectors.withoutGroup,
                "inputs",
                detour.tables.values().stream().map(FileTable::describe).collect(Collectors.toList()),
                "outputs",
                written.values().stream()
                        .map(inserts -> inserts.get(0))
                        .map(output -> describe(output.name, output.columns, output.types))
                        .collect(Collectors.toList()));
    }

    public static Map<String, Object> describe(String name, List<String> names, List<LogicalType> types) {
        List<Map<String, String>> columns = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            String type = types.get(i).asSummaryString().replaceAll(" \\*\\w+TIME\\*", "");
            columns.add(Map.of("name", names.get(i), "type", type));
        }
        return Map.of("name", name, "columns", columns);
    }

    /** The clock of a test stands still, so nothing may wait for it. */
    private void refuseProcessingTime(StreamNode operator) {
        Object planned = session.job().ownerOf(operator);
        Object windows = WINDOWING.ofAny(planned);
        windows = windows == null ? WINDOWING_OF_FUNCTION.ofAny(planned) : windows;
        if (windows != null && !IS_ROWTIME.<Boolean>call(windows)) {
            throw refusal(outputAfter(operator), "has a window of processing time, " + NEEDS_CLOCK);
        } else if (planned.getClass().getSimpleName().equals("StreamExecWatermarkAssigner")) {
            throw refusal(
                    outputAfter(operator),
                    "reads a table whose watermarks Flink emits by the clock, so a test cannot repeat its result."
                            + " Compute its event time with built-in functions");
        }
    }

    public static StatementException refusal(Output output, String why) {
        return new StatementException(
                "spec.sql: line " + output.line + ": INSERT INTO " + output.name + " " + why, null);
    }

    public StreamNode operatorOf(Output output) {
        return session.job().graph.getStreamNodes().stream()
                .filter(node -> node.getOperatorName().equals(DetourSink.OPERATOR + output.number))
                .findFirst()
                .orElseThrow();
    }

    /** One of the INSERTs that an operator works for. */
    public Output outputAfter(StreamNode operator) {
        return detour.outputs.stream()
                .filter(output -> operatorOf(output) == operator)
                .findFirst()
                .orElseGet(() -> outputAfter(session.job()
                        .graph
                        .getTargetVertex(operator.getOutEdges().get(0))));
    }
}
