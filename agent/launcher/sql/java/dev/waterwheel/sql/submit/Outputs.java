package dev.waterwheel.sql.submit;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Writing;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.operations.SinkModifyOperation;

/** Tells the launcher which tables a job writes, and what each does with a row that is written again. */
final class Outputs {
    /** The launcher's FenceSetup reads it from the job's graph. */
    private static final String KEY = "waterwheel.outputs";

    private Outputs() {}

    static void attach(Session session, StreamGraph graph) throws IOException {
        graph.getJobConfiguration().setString(KEY, PlanStore.JSON.writeValueAsString(list(session)));
    }

    /** Returns them as flink.Output. */
    static List<Map<String, String>> list(Session session) {
        return session.inserts.values().stream()
                .map(insert -> Map.of("name", nameTable(insert), "writing", judge(insert, session).word))
                .distinct()
                .collect(Collectors.toList());
    }

    private static String nameTable(SinkModifyOperation insert) {
        return Tables.name(insert.getContextResolvedTable())
                .replaceFirst("^default_catalog\\.(default_database\\.)?", "");
    }

    /** A table that names no connector has that of its catalog. */
    private static Writing judge(SinkModifyOperation insert, Session session) {
        if (insert.isOverwrite()) {
            return Writing.NOT_KNOWN;
        }
        ContextResolvedTable table = insert.getContextResolvedTable();
        Map<String, String> options = Tables.options(table);
        options.putAll(insert.getDynamicOptions());
        Map<String, String> catalog =
                session.optionsOfCatalog(table.getIdentifier().getCatalogName());
        String connector = options.getOrDefault("connector", catalog == null ? "" : catalog.getOrDefault("type", ""));
        boolean hasKey = table.getResolvedSchema().getPrimaryKey().isPresent();
        return Connectors.findSink(connector).judgeOlderStart(options, hasKey);
    }
}
