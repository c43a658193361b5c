package dev.waterwheel.sql.cases;

import static dev.waterwheel.internals.PlannerMembers.IS_ROWTIME;
import static dev.waterwheel.internals.PlannerMembers.WINDOWING;
import static dev.waterwheel.internals.PlannerMembers.WINDOWING_OF_FUNCTION;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.detour.DetourSink;
import dev.waterwheel.sql.detour.Output;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Statement;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;

/** A script that is planned for a test: it reads the files of a case, and its rows are taken. */
final class TestedScript {
    static final String NEEDS_CLOCK = "so a test cannot repeat its result. Use a column of event time with a WATERMARK";

    private static final Pattern MISSING_TABLE =
            Pattern.compile("Object '.*' not found|Cannot find table|Table .* does(n't| not) exist");

    final FileDetour detour = new FileDetour();
    final Session session;
    final ZoneId zone;

    /** The INSERTs of each table that is written, by its name. */
    final Map<String, List<Output>> written = new TreeMap<>();

    TestedScript(JsonNode request) {
        request.path("unknown").forEach(name -> detour.unknownVariables.add(name.asText()));
        session = runScript(request);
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

    private Session runScript(JsonNode request) {
        try {
            return new Session(
                    Configuration.fromMap(texts(request.get("config"))),
                    Statement.all(request.get("steps"), texts(request.get("variables"))),
                    CatalogChanges.dryRun(Set.of()),
                    detour);
        } catch (StatementException e) {
            if (detour.lakes.isEmpty() || !MISSING_TABLE.matcher(e.getMessage()).find()) {
                throw e;
            }
            throw new StatementException(
                    e.getMessage().replaceFirst("\\.$", "") + ". A test does not open the catalog "
                            + String.join(" or ", detour.lakes.keySet())
                            + ", so declare each of its tables with CREATE TABLE IF NOT EXISTS",
                    e.getCause());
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

    static Map<String, Object> describe(String name, List<String> names, List<LogicalType> types) {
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

    static StatementException refusal(Output output, String why) {
        return new StatementException(
                "spec.sql: line " + output.line + ": INSERT INTO " + output.name + " " + why, null);
    }

    StreamNode operatorOf(Output output) {
        return session.job().graph.getStreamNodes().stream()
                .filter(node -> node.getOperatorName().equals(DetourSink.OPERATOR + output.number))
                .findFirst()
                .orElseThrow();
    }

    /** One of the INSERTs that an operator works for. */
    Output outputAfter(StreamNode operator) {
        return detour.outputs.stream()
                .filter(output -> operatorOf(output) == operator)
                .findFirst()
                .orElseGet(() -> outputAfter(session.job()
                        .graph
                        .getTargetVertex(operator.getOutEdges().get(0))));
    }
}
