package dev.waterwheel.sql.trial;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.connectors.Connector;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.detour.Detour;
import dev.waterwheel.sql.detour.Output;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.StandIn;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory.Context;
import org.apache.flink.table.factories.FactoryUtil;

/** Lets a try read only sources that are known to change nothing, and sends its rows to the JobManager. */
final class TryDetour extends Detour {
    private static final Duration FOR_ONE_ANSWER = Duration.ofSeconds(15);

    /** By the options of their tables. Flink makes a source more than once. */
    private final Map<Map<String, String>, List<List<String>>> descriptions = new HashMap<>();

    private final Request request;
    private final Set<ObjectIdentifier> allowed = new HashSet<>();

    Session session;

    private TryDetour(Request request) {
        this.request = request;
    }

    /**
     * Returns a detour that has planned the script. To open the catalog of a lake can create its warehouse, so that happens only if
     * the script reads the lake, or does not declare its tables.
     */
    static TryDetour plan(Request request, Configuration config, List<Statement> script) {
        TryDetour closed = new TryDetour(request);
        try {
            closed.planOnce(config, script);
            if (sourcesOf(closed.session).stream().noneMatch(closed::isOfLake)) {
                return closed;
            }
        } catch (StatementException e) {
            if (closed.lakes.isEmpty()) {
                throw e;
            }
        }
        TryDetour open = new TryDetour(request);
        open.opensLakes = true;
        open.planOnce(config, script);
        return open;
    }

    private boolean isOfLake(ContextResolvedTable table) {
        return !table.isTemporary() && lakes.containsKey(table.getIdentifier().getCatalogName());
    }

    private void planOnce(Configuration config, List<Statement> script) {
        session = new Session(config, script, CatalogChanges.mayHaveRun(), this);
        Statement first = session.inserts.keySet().iterator().next();
        session.changes.standIns.forEach((table, isRead) -> {
            if (isRead) {
                throw first.refuse(
                        "only the job's start creates or changes the table " + table.getObjectName()
                                + ", so a try cannot read it. Leave out that statement; if the table is new, apply the job first");
            }
        });
        for (ContextResolvedTable table : sourcesOf(session)) {
            String why = allowed.contains(table.getIdentifier()) ? "" : whyNotOfCatalog(table, session, script);
            if (!why.isEmpty()) {
                throw first.refuse(refusal(table.getIdentifier(), why));
            }
        }
    }

    static List<ContextResolvedTable> sourcesOf(Session session) {
        return session.tablesUsed(session.job()).stream()
                .filter(table -> !isOutput(table))
                .collect(Collectors.toList());
    }

    /** For a table whose catalog has made the source. Empty: it changes nothing. */
    private static String whyNotOfCatalog(ContextResolvedTable table, Session session, List<Statement> script) {
        Map<String, String> catalog =
                session.optionsOfCatalog(table.getIdentifier().getCatalogName());
        String type = catalog == null ? "" : catalog.getOrDefault("type", "");
        String connector = Tables.options(table).getOrDefault("connector", type);
        if (!Connectors.findSource(type).hasHarmlessCatalog() || !connector.equals(type)) {
            return "it is in a catalog of the type '" + type + "'";
        }
        return Stream.concat(
                        Tables.options(table).keySet().stream(), script.stream().map(step -> step.key))
                .filter(OptionRole.SAVES_POSITION::includes)
                .map(key -> "its option '" + key.replaceFirst(".*\\.", "") + "' saves a position in the table")
                .findFirst()
                .orElse("");
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context table) {
        String name = Connectors.nameIn(table.getCatalogTable().getOptions());
        SourceConnector connector = Connectors.findSource(name);
        Map<String, String> options = table.getCatalogTable().getOptions();
        if (options.containsKey(DescribedTable.OPTION)) {
            allowed.add(table.getObjectIdentifier());
            return new DescribedTable(
                    descriptions.computeIfAbsent(options, asked -> describe(connector, asked)),
                    table.getPhysicalRowDataType());
        }
        boolean isBatch = table.getConfiguration().get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
        // A query can read a table that the job only writes.
        Map<String, String> harmless =
                connector.makeHarmless(statement.does("show") ? connector.addBounds(options, isBatch) : options);
        if (harmless == null && !statement.readsRows()) {
            return new StandIn(table); // for a view, which may stay unused
        } else if (harmless == null) {
            String claim = connector.describeClaim();
            String why = claim.isEmpty() ? "is not known to change nothing" : "takes " + claim;
            throw new ValidationException(refusal(table.getObjectIdentifier(), "its connector '" + name + "' " + why));
        }
        allowed.add(table.getObjectIdentifier());
        return FactoryUtil.createDynamicTableSource(
                null,
                table.getObjectIdentifier(),
                table.getCatalogTable().copy(harmless),
                Map.of(),
                table.getConfiguration(),
                table.getClassLoader(),
                table.isTemporary());
    }

    private static List<List<String>> describe(SourceConnector connector, Map<String, String> options) {
        List<List<String>> rows;
        try {
            rows = connector.askColumns(options, options.get(DescribedTable.OPTION), FOR_ONE_ANSWER);
        } catch (IOException e) {
            throw new ValidationException(e.getMessage());
        }
        if (rows == null) {
            throw new ValidationException("the columns of a table in " + connector.title() + " are not known");
        } else if (rows.isEmpty()) {
            throw new ValidationException(
                    "the database has no such table, or the user may not see it. Correct 'table-name'");
        }
        return rows;
    }

    private static String refusal(ObjectIdentifier table, String why) {
        String connectors = Connectors.list(SourceConnector.class)
                .filter(source -> source.makeHarmless(Map.of()) != null)
                .map(Connector::name)
                .collect(Collectors.joining(", "));
        String catalogs = Connectors.list(SourceConnector.class)
                .filter(SourceConnector::hasHarmlessCatalog)
                .map(Connector::title)
                .collect(Collectors.joining(", "));
        return "a try does not read the table " + table.getObjectName() + ": " + why + ". It reads " + connectors
                + ", and the catalogs of " + catalogs.replaceFirst(", ([^,]*)$", " and $1")
                + ". Use `waterwheel test` with rows from a file";
    }

    @Override
    public OneInputStreamOperator<RowData, Void> receiver(Output output) {
        return new RowSender(request.id, output, request.rows, request.bytes / outputs.size());
    }
}
