package dev.waterwheel.sql.trial;

import dev.waterwheel.sql.Try;
import dev.waterwheel.sql.detour.Detour;
import dev.waterwheel.sql.detour.Output;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.StandIn;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.FactoryUtil;

/** Lets a try read only sources that are known to change nothing, and sends its rows to the JobManager. */
public final class TryDetour extends Detour {
    private static final List<String> CONNECTORS = List.of("kafka", "upsert-kafka", "filesystem", "jdbc", "datagen");
    private static final Set<String> CATALOGS = Set.of("paimon", "iceberg", "jdbc");

    private final Try.Request request;
    private final Set<ObjectIdentifier> allowed = new HashSet<>();

    public TryDetour(Try.Request request) {
        this.request = request;
    }

    public Session plan(Configuration config, List<Statement> script) {
        Session session = new Session(config, script, CatalogChanges.dryRun(Set.of()), this);
        Statement first = session.inserts.keySet().iterator().next();
        session.changes.standIns.forEach((table, isRead) -> {
            if (isRead) {
                throw first.refuse("only the job's start creates or changes the table " + table.getObjectName()
                        + ", so a try cannot read it. Leave out that statement, or apply the job first");
            }
        });
        for (ContextResolvedTable table : sourcesOf(session)) {
            String why = allowed.contains(table.getIdentifier()) ? "" : whyNotOfCatalog(table, session, script);
            if (!why.isEmpty()) {
                throw first.refuse(refusal(table.getIdentifier(), why));
            }
        }
        return session;
    }

    public static List<ContextResolvedTable> sourcesOf(Session session) {
        return session.tablesUsed().stream().filter(table -> !isOutput(table)).collect(Collectors.toList());
    }

    /** For a table whose catalog has made the source. Empty: it changes nothing. */
    private static String whyNotOfCatalog(ContextResolvedTable table, Session session, List<Statement> script) {
        Map<String, String> catalog =
                session.optionsOfCatalog(table.getIdentifier().getCatalogName());
        String type = catalog == null ? "" : catalog.getOrDefault("type", "");
        String connector = Tables.options(table).getOrDefault("connector", type);
        if (!CATALOGS.contains(type) || !connector.equals(type)) {
            return "it is in a catalog of the type '" + type + "'";
        }
        boolean savesItsPosition = Tables.options(table).containsKey("consumer-id")
                || script.stream().anyMatch(step -> step.key.endsWith("consumer-id"));
        return savesItsPosition ? "its option 'consumer-id' saves a position in the table" : "";
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context table) {
        Map<String, String> options = new HashMap<>(table.getCatalogTable().getOptions());
        String connector = options.getOrDefault("connector", "");
        if (!statement.readsRows() && !CONNECTORS.contains(connector)) {
            return new StandIn(table); // for a view, which may stay unused
        } else if (connector.endsWith("-cdc")) {
            throw new ValidationException(refusal(
                    table.getObjectIdentifier(),
                    "its connector '" + connector + "' takes a replication slot or a server id"));
        } else if (!CONNECTORS.contains(connector)) {
            throw new ValidationException(refusal(
                    table.getObjectIdentifier(), "its connector '" + connector + "' is not known to change nothing"));
        }
        allowed.add(table.getObjectIdentifier());
        return FactoryUtil.createDynamicTableSource(
                null,
                table.getObjectIdentifier(),
                table.getCatalogTable().copy(connector.endsWith("kafka") ? onlyReading(options) : options),
                Map.of(),
                table.getConfiguration(),
                table.getClassLoader(),
                table.isTemporary());
    }

    static Map<String, String> onlyReading(Map<String, String> kafka) {
        Map<String, String> options = new HashMap<>(kafka);
        options.put("properties.enable.auto.commit", "false");
        options.put("properties.commit.offsets.on.checkpoint", "false");
        options.put("properties.allow.auto.create.topics", "false");
        return options;
    }

    private static String refusal(ObjectIdentifier table, String why) {
        return "a try does not read the table " + table.getObjectName() + ": " + why + ". It reads "
                + String.join(", ", CONNECTORS) + ", and the catalogs of Paimon, Iceberg and JDBC."
                + " Use `waterwheel test` with rows from a file";
    }

    @Override
    public OneInputStreamOperator<RowData, Void> receiver(Output output) {
        return new RowSender(request.id, output, request.rows, request.bytes / outputs.size());
    }
}
