package dev.waterwheel.sql.detour;

import static dev.waterwheel.internals.PlannerMembers.INPUT_CHANGES;
import static dev.waterwheel.internals.PlannerMembers.TARGET_OF_INSERT;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.script.ScriptCatalog;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory.Context;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.operations.UseDatabaseOperation;
import org.apache.flink.table.operations.ddl.CreateCatalogOperation;
import org.apache.flink.types.RowKind;

/**
 * Takes the place of a script's connectors, so that its rows can be looked at. No connector of a sink is ever asked: each INSERT and
 * each query writes to an operator of the subclass. The subclass also makes the sources, except those of a catalog that has a
 * connector of its own.
 */
public abstract class Detour implements Module, DynamicTableSourceFactory, DynamicTableSinkFactory {
    private static final String MODULE = Tables.OUTPUTS;

    /** In the order of their statements. */
    public final List<Output> outputs = new ArrayList<>();

    /** That the session runs now. */
    public Statement statement;

    /** Whether the catalog of a lake is opened. Otherwise it has only the tables that the script creates. */
    public boolean opensLakes;

    /** The catalogs that are not opened, by their names. */
    public final Map<String, ScriptCatalog> lakes = new TreeMap<>();

    /** Takes the rows of one output, in one task. */
    public abstract OneInputStreamOperator<RowData, Void> receiver(Output output);

    /** Flink takes the factories of the first module that has some, and a script can change their order. */
    public void before(Statement next, TableEnvironmentImpl tables) {
        if (statement == null) {
            tables.loadModule(MODULE, this);
        }
        statement = next;
        Set<String> modules = new LinkedHashSet<>(List.of(MODULE));
        modules.addAll(List.of(tables.listModules()));
        tables.useModules(modules.toArray(new String[0]));
    }

    /** Runs a statement that would open the catalog of a lake. It returns false if the session has to run the statement. */
    public boolean replaceCatalog(Statement next, TableEnvironmentImpl tables) {
        if (opensLakes || !next.normalized().matches("(?s)((CREATE|ALTER)CATALOG|USE).*")) {
            return false;
        }
        Operation operation = tables.getParser().parse(next.text()).get(0);
        if (operation instanceof UseDatabaseOperation) {
            UseDatabaseOperation use = (UseDatabaseOperation) operation;
            Optional.ofNullable(lakes.get(use.getCatalogName()))
                    .ifPresent(lake -> lake.assumeDatabase(use.getDatabaseName()));
        }
        if (operation instanceof CreateCatalogOperation) {
            return createLake((CreateCatalogOperation) operation, tables);
        }
        return lakes.keySet().stream()
                .map(name ->
                        "ALTERCATALOG" + Pattern.quote(name.toUpperCase(Locale.ROOT)) + "(SET\\(|RESET\\(|COMMENT').*")
                .anyMatch(next.normalized()::matches);
    }

    /** Flink's way to add a catalog by its options would ask the lake's own factory. */
    @SuppressWarnings("deprecation")
    private boolean createLake(CreateCatalogOperation create, TableEnvironmentImpl tables) {
        String name = create.getCatalogName();
        if (!Connectors.find(create.getProperties().getOrDefault("type", "")).has(Trait.DECLARED_IN_SCRIPT)) {
            return false;
        }
        if (!create.isIgnoreIfExists() || tables.getCatalog(name).isEmpty()) {
            lakes.put(name, new ScriptCatalog(name, create.getProperties()));
            tables.registerCatalog(name, lakes.get(name));
        }
        return true;
    }

    public SinkModifyOperation redirect(SinkModifyOperation insert) {
        ContextResolvedTable table = insert.getContextResolvedTable();
        TARGET_OF_INSERT.set(insert, output(table.getIdentifier().getObjectName(), table.getResolvedTable()));
        return insert;
    }

    public SinkModifyOperation redirect(QueryOperation query) {
        ResolvedSchema schema = query.getResolvedSchema();
        ResolvedCatalogTable table = new ResolvedCatalogTable(
                CatalogTable.newBuilder().schema(Schema.derived()).build(),
                ResolvedSchema.physical(schema.getColumnNames(), schema.getColumnDataTypes()));
        return new SinkModifyOperation(output("", table), query);
    }

    public static boolean isOutput(ContextResolvedTable table) {
        return table.isTemporary() && table.getIdentifier().getCatalogName().equals(MODULE);
    }

    /** A temporary table has no catalog, whose connector Flink would ask first. Its name is the number of its output. */
    private ContextResolvedTable output(String name, ResolvedCatalogTable table) {
        Output output = new Output();
        output.number = outputs.size();
        output.name = name;
        output.line = statement.line;
        outputs.add(output);
        return ContextResolvedTable.temporary(
                ObjectIdentifier.of(MODULE, Integer.toString(output.number), name.isEmpty() ? "query" : name), table);
    }

    public Output outputOf(ObjectIdentifier table) {
        return outputs.get(Integer.parseInt(table.getDatabaseName()));
    }

    /** Notes which outputs get changes. A sink cannot tell: Flink also asks it about changes that never come. */
    public void planned(Set<Object> nodes) {
        for (Object node : nodes) {
            ContextResolvedTable table = Tables.of(node);
            if (table != null && isOutput(table)) {
                ChangelogMode input = INPUT_CHANGES.get(node);
                outputOf(table.getIdentifier()).changes = !input.containsOnly(RowKind.INSERT);
            }
        }
    }

    @Override
    public DynamicTableSink createDynamicTableSink(Context table) {
        Output output = outputOf(table.getObjectIdentifier());
        return new DetourSink(table, output, () -> receiver(output));
    }

    @Override
    public Optional<DynamicTableSourceFactory> getTableSourceFactory() {
        return Optional.of(this);
    }

    @Override
    public Optional<DynamicTableSinkFactory> getTableSinkFactory() {
        return Optional.of(this);
    }

    @Override
    public String factoryIdentifier() {
        return MODULE;
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }
}
