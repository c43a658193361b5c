package dev.waterwheel.sql.cases;

import dev.waterwheel.sql.detour.Detour;
import dev.waterwheel.sql.detour.Output;
import dev.waterwheel.sql.script.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.StreamMap;
import org.apache.flink.table.api.TableConfig;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory.Context;

/** Gives a test's files to a script, and refuses the statements whose result would not follow from those files. */
final class FileDetour extends Detour {
    final ConnectorCheck connectors = new ConnectorCheck();

    /** They have a placeholder for their value. */
    final List<String> unknownVariables = new ArrayList<>();

    /** By their names, which are those of their files. */
    final Map<String, FileTable> tables = new TreeMap<>();

    /** Has what the script has set. */
    TableConfig config;

    /** In the order of their outputs. */
    private final List<Statement> inserts = new ArrayList<>();

    /** With the options of hints. */
    private final Map<Output, Context> sinks = new HashMap<>();

    @Override
    public void before(Statement next, TableEnvironmentImpl environment) {
        super.before(next, environment);
        config = environment.getConfig();
        connectors.findUnknownOptions(next.written(), unknownVariables);
        if (next.readsRows()) {
            inserts.add(next);
        }
    }

    @Override
    public boolean replaceCatalog(Statement next, TableEnvironmentImpl environment) {
        if (super.replaceCatalog(next, environment)) {
            return true;
        }
        boolean opensACatalog = next.normalized().matches("(?s)(CREATE|ALTER)CATALOG.*")
                && !next.text().contains("'generic_in_memory'");
        if (opensACatalog) {
            throw new ValidationException(
                    "a test opens no lasting catalog, and stands in only for that of a lake. So it does not know these"
                            + " tables. Declare them with CREATE TABLE in a script without this catalog");
        }
        return false;
    }

    /** The planner calls this after it has read the clock, and before it optimizes. */
    @Override
    public DynamicTableSink createDynamicTableSink(Context table) {
        FixedClock.setQueryStart(config);
        sinks.put(outputOf(table.getObjectIdentifier()), table);
        return super.createDynamicTableSink(table);
    }

    @Override
    public void planned(Set<Object> nodes) {
        super.planned(nodes);
        for (Output output : outputs) {
            inserts.get(output.number).guard(() -> connectors.sink(sinks.get(output), output.changes));
        }
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        boolean batch = context.getConfiguration().get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
        connectors.source(context, batch);
        FileTable read = new FileTable(context, batch);
        FileTable table = tables.computeIfAbsent(read.id.getObjectName(), name -> read);
        if (!table.id.equals(read.id)) {
            throw new ValidationException("the tables " + table.id + " and " + read.id
                    + " would have the same file in a test. Give one of them another name");
        }
        table.hasSeveralFormats |= !table.format.describe().equals(read.format.describe());
        return FileSource.of(table);
    }

    /** It never runs: a test takes the rows that reach it. */
    @Override
    public OneInputStreamOperator<RowData, Void> receiver(Output output) {
        return new StreamMap<>(row -> null);
    }
}
