package dev.waterwheel.launcher;

import static dev.waterwheel.internals.GraphMembers.NEW_OPERATOR_STATE;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_ID;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_UID;
import static dev.waterwheel.internals.GraphMembers.SAVED_MAX_PARALLELISM;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SinkConnector;
import dev.waterwheel.launcher.guard.GraphStore;
import dev.waterwheel.launcher.guard.ProgramGraph;
import dev.waterwheel.launcher.input.RunPast;
import dev.waterwheel.launcher.input.SourcePast;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.state.Metadata;
import dev.waterwheel.launcher.state.PlainOptions;
import dev.waterwheel.launcher.state.Relocation;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.PackagedProgramUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.InstantiationUtil;
import org.apache.flink.util.StringUtils;

/**
 * Exports a snapshot for a Flink without our jars. The state of SQL gets the ids that Flink generates, and its script beside it.
 * That of other programs has these ids already, and gets its options beside it.
 *
 * <p>It takes a {@link Request}, and answers as {@link Export} does, or with obstacles. See flink/testdata/plainexport.json.
 */
public final class PlainExport {
    private static final String PLANNER = "dev.waterwheel.sql.PlainJob";

    /** By the request. A large export takes many calls, and each plan loads the connectors anew. A Flink serves one export. */
    private static final Map<String, JsonNode> PLANS = new HashMap<>();

    /** By the snapshot. Each call must give the same metadata, also if the record of commits has grown since the first. */
    private static final Map<String, CheckpointMetadata> SNAPSHOTS = new HashMap<>();

    private PlainExport() {}

    static final class Request {
        public String from;
        public String to;

        /** The first argument of the SQL runner; empty: the job has no SQL. */
        public String statements = "";

        /** In which the snapshot was written. */
        public int term;

        /** The spec's flinkConfiguration. */
        public Map<String, String> written = Map.of();
    }

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        Request request = Answer.JSON.readValue(args[0], Request.class);
        Answer.give(env, export(request, config, env.getParallelism()));
    }

    static Map<String, Object> export(Request request, Configuration config, int parallelism) throws Exception {
        PlainOptions options = new PlainOptions(config.toMap(), request.written, parallelism);
        CheckpointMetadata metadata = metadata(request.from);
        if (request.statements.isEmpty()) {
            narrowLoneTasks(metadata, GraphStore.read(request.from));
            return write(metadata, request, "options.yaml", describeSkips(request, metadata, "# ") + options.asYaml());
        }
        if (metadata.getOperatorStates().stream().anyMatch(SnapshotView::hasRowsInFlight)) {
            return needsSavepoint();
        }
        JsonNode plan = plan(request, config, options);
        if (plan.has("obstacles")) {
            return Map.of("obstacles", plan.get("obstacles"));
        }
        String script = describeSkips(request, metadata, "-- ") + options.asStatements() + "\n"
                + plan.get("script").asText();
        return write(withOperators(metadata, plan.get("operators")), request, "job.sql", script);
    }

    /** Plain Flink takes the state of an operator that runs alone only with a max parallelism of 1. The graph may be null. */
    private static void narrowLoneTasks(CheckpointMetadata metadata, ProgramGraph graph) {
        for (OperatorState state : metadata.getOperatorStates()) {
            String id = state.getOperatorID().toHexString();
            boolean isAlone = graph != null && graph.operator(id) != null && graph.operator(id).alone;
            boolean hasKeys = state.getStates().stream()
                    .anyMatch(task -> task.getManagedKeyedState().hasState()
                            || task.getRawKeyedState().hasState());
            if (isAlone && !hasKeys) {
                SAVED_MAX_PARALLELISM.set(state, 1);
            }
        }
    }

    /** Plain Flink knows no skips. Takes what a comment begins with. */
    private static String describeSkips(Request request, CheckpointMetadata metadata, String comment)
            throws IOException {
        Map<String, OperatorState> states = new HashMap<>();
        metadata.getOperatorStates()
                .forEach(state -> states.put(state.getOperatorID().toHexString(), state));
        Set<String> lines = new LinkedHashSet<>();
        for (SourcePast source : RunPast.read(request.from).orElseGet(RunPast::new).sources) {
            boolean hasSeeks = !source.findLeftOut().isEmpty() || source.cut > 0 || !source.behind.isEmpty();
            if (hasSeeks && states.containsKey(source.id)) {
                lines.addAll(source.describeForPlainFlink(Connectors.readPositions(states.get(source.id))));
            }
        }
        return lines.stream()
                .map(line -> comment + line.replaceAll("\\R", " ") + "\n")
                .collect(Collectors.joining());
    }

    private static synchronized CheckpointMetadata metadata(String snapshot) throws IOException {
        if (!SNAPSHOTS.containsKey(snapshot)) {
            CheckpointMetadata metadata = Metadata.read(snapshot, PlainExport.class.getClassLoader());
            for (SinkConnector connector : Connectors.SINKS) {
                connector.dropDoneCommits(metadata, snapshot);
            }
            SNAPSHOTS.put(snapshot, metadata);
        }
        return SNAPSHOTS.get(snapshot);
    }

    private static Map<String, Object> write(CheckpointMetadata metadata, Request request, String name, String text)
            throws Exception {
        try {
            return Export.withText(new Relocation(metadata), new Path(request.to), name, text);
        } catch (Relocation.Impossible e) {
            return needsSavepoint();
        }
    }

    private static Map<String, Object> needsSavepoint() {
        return Map.of("obstacles", List.of(Map.of("kind", "CHECKPOINT")));
    }

    private static synchronized JsonNode plan(Request request, Configuration config, PlainOptions options)
            throws Exception {
        String[] args = {
            request.statements,
            Answer.JSON.writeValueAsString(Map.of("snapshot", request.from, "term", request.term)),
            Answer.JSON.writeValueAsString(options.values())
        };
        String key = String.join("\n", args);
        if (!PLANS.containsKey(key)) {
            try (PackagedProgram program = UserCode.program(config, PLANNER, args)) {
                StreamGraph answer =
                        (StreamGraph) PackagedProgramUtils.getPipelineFromProgram(program, config, 1, true);
                PLANS.put(key, Answer.JSON.readTree(answer.getJobName()));
            }
        }
        return PLANS.get(key);
    }

    /** Takes the operators as PlainOperators in the SQL runner gives them. Several can take one state. */
    private static CheckpointMetadata withOperators(CheckpointMetadata original, JsonNode operators)
            throws IOException, ClassNotFoundException {
        Map<String, OperatorState> saved = new HashMap<>();
        original.getOperatorStates()
                .forEach(state -> saved.put(state.getOperatorID().toHexString(), state));
        List<OperatorState> states = new ArrayList<>();
        for (JsonNode operator : operators) {
            OperatorID id = new OperatorID(
                    StringUtils.hexStringToByte(operator.get("id").asText()));
            String from = operator.get("from").asText();
            OperatorState state = from.isEmpty() ? emptyState(id) : InstantiationUtil.clone(saved.get(from));
            OPERATOR_ID.set(state, id);
            SAVED_MAX_PARALLELISM.set(state, operator.get("maxParallelism").asInt());
            if (OPERATOR_UID.isExpected()) {
                OPERATOR_UID.set(state, null);
            }
            states.add(state);
        }
        return new CheckpointMetadata(
                original.getCheckpointId(), states, original.getMasterStates(), original.getCheckpointProperties());
    }

    /** Flink 2 takes a name and a uid first. */
    private static OperatorState emptyState(OperatorID id) {
        return OPERATOR_UID.isExpected()
                ? NEW_OPERATOR_STATE.call(OperatorState.class, null, null, id, 1, 1)
                : NEW_OPERATOR_STATE.call(OperatorState.class, id, 1, 1);
    }
}
