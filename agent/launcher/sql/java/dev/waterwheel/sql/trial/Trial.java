package dev.waterwheel.sql.trial;

import static dev.waterwheel.internals.PlannerMembers.OUTPUT_TYPE;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.planning.PlannedJob;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.script.Variables;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.utils.EncodingUtils;

/** Runs statements on their real sources, in one slot and without checkpoints. Their rows go to the JobManager. */
public final class Trial {
    private Trial() {}

    public static void run(JsonNode statements, Request request) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = harmless(new Configuration((Configuration) env.getConfiguration()));
        Start start = new Start();
        start.term = 1;
        List<Statement> script = Statement.all(statements, Variables.of(config, start));
        TryDetour detour = TryDetour.plan(request, config, script);
        if (request.sources) {
            Map<String, ContextResolvedTable> read = new LinkedHashMap<>();
            TryDetour.sourcesOf(detour.session).forEach(table -> read.put(Tables.name(table), table));
            List<ContextResolvedTable> tables = new ArrayList<>(read.values());
            detour = TryDetour.plan(request, config, showing(script, tables));
            detour.outputs.forEach(output ->
                    output.name = tables.get(output.number).getIdentifier().getObjectName());
        }
        Session session = detour.session;
        StreamGraph graph = session.job().graph;
        graph.setJobName("Waterwheel try");
        graph.getCheckpointConfig().disableCheckpointing();
        graph.getStreamNodes().forEach(node -> graph.setParallelism(node.getId(), 1));
        describeOperators(session.job());
        RowSender.open(request.id, detour.outputs);
        env.configure(session.settings(), Thread.currentThread().getContextClassLoader());
        env.executeAsync(graph);
    }

    /** Each operator gets a task of its own, for which Flink counts the rows. They tell why a table is empty. */
    private static Configuration harmless(Configuration config) {
        config.removeConfig(CheckpointingOptions.CHECKPOINTING_INTERVAL);
        // The second of two phases would count late subtotals, not late rows.
        config.setString("table.optimizer.agg-phase-strategy", "ONE_PHASE");
        return config.set(CoreOptions.DEFAULT_PARALLELISM, 1)
                .set(RestartStrategyOptions.RESTART_STRATEGY, "none")
                .set(PipelineOptions.OPERATOR_CHAINING, false);
    }

    /** For trial.Job.WhyEmpty. Each connector describes its source in another way. */
    private static void describeOperators(PlannedJob job) {
        for (StreamNode node : job.graph.getStreamNodes()) {
            ContextResolvedTable table = Tables.of(job.ownerOf(node));
            if (table != null && node.getInEdges().isEmpty()) {
                String name = table.getIdentifier().getObjectName();
                Map<String, String> options = Tables.options(table);
                String start = Connectors.findSource(Connectors.nameIn(options)).describeStart(options);
                node.setOperatorDescription("Table `" + name + "` " + start + node.getOperatorDescription());
            } else if (hasOnlyProcessingTime(job.ownerOf(node))) {
                node.setOperatorDescription("ProcessingTime " + node.getOperatorDescription());
            }
        }
    }

    private static boolean hasOnlyProcessingTime(Object node) {
        String types = PlannedJob.inputs(node).stream()
                .map(input -> OUTPUT_TYPE.<Object>call(input).toString())
                .collect(Collectors.joining());
        return types.contains("*PROCTIME*") && !types.contains("*ROWTIME*");
    }

    /** The script with a query for each table, in place of its INSERTs and queries. */
    private static List<Statement> showing(List<Statement> script, List<ContextResolvedTable> tables) {
        List<Statement> steps =
                script.stream().filter(step -> !step.readsRows()).collect(Collectors.toList());
        if (tables.isEmpty()) {
            throw script.get(script.size() - 1).refuse("the statements read no table");
        }
        for (ContextResolvedTable table : tables) {
            String columns = table.getResolvedSchema().getColumns().stream()
                    .filter(column -> !(column instanceof Column.ComputedColumn))
                    .map(column -> EncodingUtils.escapeIdentifier(column.getName()))
                    .collect(Collectors.joining(", "));
            String query =
                    "SELECT " + columns + " FROM " + table.getIdentifier().asSerializableString();
            Map<String, Object> part = Map.of("line", 0, "column", 1, "text", query);
            JsonNode step = Cells.JSON.valueToTree(
                    Set.of(Map.of("do", "show", "line", 0, "column", 1, "parts", List.of(part))));
            steps.addAll(Statement.all(step, Map.of()));
        }
        return steps;
    }
}
