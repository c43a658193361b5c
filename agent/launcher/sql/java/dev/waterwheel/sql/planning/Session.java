package dev.waterwheel.sql.planning;

import static dev.waterwheel.internals.PlannerMembers.CREATED_TABLE;
import static dev.waterwheel.internals.PlannerMembers.RESOURCES;

import dev.waterwheel.sql.detour.Detour;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.DryCatalog;
import dev.waterwheel.sql.script.Order;
import dev.waterwheel.sql.script.Settings;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.speed.Speed;
import dev.waterwheel.sql.speed.Traits;
import dev.waterwheel.sql.tree.TreeReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.CreateTableASOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.ReplaceTableAsOperation;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.operations.ddl.DropTableOperation;
import org.apache.flink.table.resource.ResourceManager;

/** One pass over a script, in a table environment of its own. It starts no job. */
public final class Session implements TreeReader.Script {
    private static final Pattern FUNCTION =
            Pattern.compile("(?is)(?:CREATE|ALTER)[\\s\\w]*?\\sFUNCTION\\s.*?(\\w+)`?\\s+AS\\s+'([^']*)'");

    public final List<Statement> script;
    public final CatalogChanges changes;
    public final Order order;
    public final boolean batch;
    public final Map<Statement, SinkModifyOperation> inserts = new LinkedHashMap<>();

    /** The classes of the functions that the script declares, by their names in lower case. */
    final Map<String, String> functions = new TreeMap<>();

    private final Configuration config;
    private final TableEnvironmentImpl tables;
    private final String written;
    private final boolean hasVariablesInQueries;

    /** Null: the tables have their own connectors. */
    private final Detour detour;

    /** The keys that cluster, spec and script set. Planning adds others. */
    private final Set<String> givenOptions = new HashSet<>();

    private final Map<Layout, PlannedJob> jobs = new HashMap<>();

    public Session(Configuration config, List<Statement> script, CatalogChanges changes) {
        this(config, script, changes, null);
    }

    public Session(Configuration config, List<Statement> script, CatalogChanges changes, Detour detour) {
        this.detour = detour;
        this.config = config;
        this.script = script;
        this.changes = changes;
        written = script.stream().map(Statement::written).collect(Collectors.joining("\n"));
        hasVariablesInQueries = script.stream().anyMatch(Statement::hasVariablesInQuery);
        // Whether the job is a batch job has to be known before everything else.
        Configuration mode =
                new Configuration().set(ExecutionOptions.RUNTIME_MODE, config.get(ExecutionOptions.RUNTIME_MODE));
        for (Statement statement : script) {
            if (statement.does("set") && statement.key.equals(ExecutionOptions.RUNTIME_MODE.key())) {
                mode.setString(statement.key, statement.text());
            }
        }
        EnvironmentSettings settings =
                EnvironmentSettings.newInstance().withConfiguration(mode).build();
        batch = !settings.isStreamingMode();
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(
                new Configuration(config), Thread.currentThread().getContextClassLoader());
        env.configure(mode);
        tables = (TableEnvironmentImpl) StreamTableEnvironment.create(env, settings);
        order = new Order(tables, batch);
        script.forEach(statement -> statement.guard(() -> run(statement)));
        givenOptions.addAll(config.keySet());
        givenOptions.addAll(tables.getConfig().getConfiguration().keySet());
    }

    private void run(Statement statement) {
        if (detour != null) {
            detour.before(statement, tables);
        }
        if (statement.does("set")) {
            tables.getConfig().set(statement.key, statement.text());
        } else if (statement.does("insert")) {
            SinkModifyOperation insert = insertOf(statement);
            order.insert(statement, insert);
            inserts.put(statement, detour == null ? insert : detour.redirect(insert));
        } else if (statement.does("show")) {
            inserts.put(statement, detour.redirect(query(statement.text())));
        } else if (detour == null || !detour.replaceCatalog(statement, tables)) {
            changes.run(statement, tables, order);
            Matcher function = FUNCTION.matcher(statement.text());
            if (function.lookingAt()) {
                functions.put(function.group(1).toLowerCase(Locale.ROOT), function.group(2));
            }
        }
    }

    QueryOperation query(String text) {
        return (QueryOperation) tables.getParser().parse(text).get(0);
    }

    /** A table from a query is a CREATE TABLE and an INSERT, so it has their plan and their state. */
    private SinkModifyOperation insertOf(Statement statement) {
        Operation operation = tables.getParser().parse(statement.text()).get(0);
        if (operation instanceof CreateTableASOperation) {
            CreateTableASOperation create = (CreateTableASOperation) operation;
            create(statement, create.getCreateTableOperation());
            return create.toSinkModifyOperation(tables.getCatalogManager());
        } else if (operation instanceof ReplaceTableAsOperation) {
            ReplaceTableAsOperation replace = (ReplaceTableAsOperation) operation;
            ObjectIdentifier name = replace.getCreateTableOperation().getTableIdentifier();
            changes.runPart(
                    statement,
                    "REPLACE " + name,
                    new DropTableOperation(name, replace.isCreateOrReplace(), false),
                    tables,
                    order);
            create(statement, replace.getCreateTableOperation());
            return replace.toSinkModifyOperation(tables.getCatalogManager());
        }
        return (SinkModifyOperation) operation;
    }

    /** The table of an earlier start stays. Flink would fill its columns by their position. */
    private void create(Statement statement, CreateTableOperation create) {
        ObjectIdentifier name = create.getTableIdentifier();
        changes.runPart(statement, "CREATE " + name, create, tables, order);
        CatalogTable written = CREATED_TABLE.call(create); // its return type differs between versions
        List<String> wanted = written.getUnresolvedSchema().getColumns().stream()
                .map(Schema.UnresolvedColumn::getName)
                .collect(Collectors.toList());
        List<String> has = tables.getCatalogManager()
                .getTableOrError(name)
                .getResolvedSchema()
                .getColumnNames();
        if (!has.toString().equalsIgnoreCase(wanted.toString())) {
            throw new ValidationException(
                    "the table " + name.getObjectName() + " exists with the columns " + has + ", but the query has "
                            + wanted + ". Write ALTER TABLE before this statement, or choose another name");
        }
    }

    /** Whether the script has no catalog but those in memory, and no module or jar of its own. */
    boolean usesOnlyBuiltIns() {
        return !CatalogChanges.anyLasting(tables)
                && List.of(tables.listModules()).equals(List.of("core"))
                && tables.listUserDefinedFunctions().length == 0
                && RESOURCES.<ResourceManager>get(tables).getResources().isEmpty();
    }

    /** Has the jars that the script has added too. */
    public ClassLoader classes() {
        return RESOURCES.<ResourceManager>get(tables).getUserClassLoader();
    }

    /** What the script has set. Planning adds the jars of the script. */
    public Configuration settings() {
        return tables.getConfig().getConfiguration();
    }

    Settings tableSettings() {
        return new Settings(config, tables.getConfig());
    }

    @Override
    public Map<String, String> optionsOfCatalog(String name) {
        if (tables.getCatalog(name).filter(DryCatalog::isLasting).isEmpty()) {
            return null;
        }
        return tables.getCatalogManager()
                .getCatalogDescriptor(name)
                .map(catalog -> catalog.getConfiguration().toMap())
                .orElse(Map.of());
    }

    @Override
    public boolean says(String text) {
        return written.contains(text);
    }

    @Override
    public boolean hasVariablesInQueries() {
        return hasVariablesInQueries;
    }

    @Override
    public String codeOf(String function) {
        return functions.getOrDefault(function.toLowerCase(Locale.ROOT), "");
    }

    /** Once for each use. */
    public List<ContextResolvedTable> tablesUsed(PlannedJob job) {
        List<ContextResolvedTable> used =
                job.nodes.stream().map(Tables::of).filter(Objects::nonNull).collect(Collectors.toList());
        inserts.values().forEach(insert -> used.add(insert.getContextResolvedTable()));
        return used;
    }

    /** Plans a job that has no state, or that continues from a plan without a snapshot at hand. */
    public Plan plan(Plan before) {
        return plan(before, Layout.following(before, new Snapshot(), this));
    }

    /** The plan of a batch job has no operators and no tree, since the job takes no state. */
    public Plan plan(Plan before, Layout layout) {
        PlannedJob job = job(layout);
        jobs.remove(layout); // a verdict changes the graph, so no second plan may share it
        Plan plan = new Plan();
        plan.graph = job.graph;
        plan.catalogTables = tablesUsed(job);
        plan.usedTables = UsedTables.of(this, job);
        if (!batch) {
            new Operators(this, job, plan).describe(before, layout.readers);
        }
        return plan;
    }

    private PlannedJob translate(Layout layout) {
        boolean isRealStream = !batch && detour == null;
        FastJob.Planner planner = beforeCode -> new PlannedJob(
                tables,
                new ArrayList<>(inserts.values()),
                layout.readers,
                isRealStream ? new TreeReader(this) : null,
                tableSettings(),
                beforeCode);
        if (!isRealStream) {
            return planner.apply(nodes -> {});
        }
        Traits traits = new Traits(givenOptions, !usesOnlyBuiltIns(), functions.keySet());
        return new FastJob(
                        new Speed(config, layout.answerOnBatches),
                        tables.getConfig().getConfiguration(),
                        traits)
                .plan(planner);
    }

    /** The graph of a try or a test, which has no past. */
    public PlannedJob job() {
        return job(new Layout(Collections.nCopies(inserts.size(), 0), ""));
    }

    PlannedJob job(Layout layout) {
        PlannedJob job = jobs.get(layout);
        if (job == null) {
            try {
                job = translate(layout);
            } catch (RuntimeException | LinkageError e) {
                // Of a sink, Flink sees only now that it cannot be written to.
                inserts.forEach((statement, insert) -> statement.guard(() -> tables.explainInternal(List.of(insert))));
                throw e;
            }
            jobs.put(layout, job);
            if (detour != null) {
                detour.planned(job.nodes);
            }
        }
        return job;
    }
}
