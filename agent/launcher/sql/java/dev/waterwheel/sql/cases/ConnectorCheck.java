package dev.waterwheel.sql.cases;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.factories.DynamicTableFactory.Context;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.util.ExceptionUtils;

/**
 * Refuses the tables that their connectors would refuse. It asks a connector's own factory if the test has its jar, and never lets
 * it make a reader or a writer. The rules for primary keys also hold without the jar.
 */
public final class ConnectorCheck {
    private static final Pattern OPTION = Pattern.compile("'([\\w.-]++)'\\s*=\\s*'([^']*+)'");

    /** The names of the tables that no connector has judged. */
    public final Set<String> unchecked = new TreeSet<>();

    /** The names of the tables that start from the offsets of a consumer group, and name none. */
    public final Set<String> withoutGroup = new TreeSet<>();

    private final Set<String> unknownOptions = new HashSet<>();

    /** Takes a statement with the names of its variables, and the variables that have a placeholder for their value. */
    public void findUnknownOptions(String statement, Collection<String> variables) {
        for (Matcher option = OPTION.matcher(statement); option.find(); ) {
            String value = option.group(2);
            boolean isUnknown = variables.stream().anyMatch(name -> value.contains("$(" + name + ")"));
            if (isUnknown && !OptionRole.FREE_TEXT.includes(option.group(1))) {
                unknownOptions.add(option.group(1));
            }
        }
    }

    public void source(Context table, boolean batch) {
        checkKey(table, false);
        Object source = ask(
                table,
                () -> FactoryUtil.createDynamicTableSource(
                        null,
                        table.getObjectIdentifier(),
                        table.getCatalogTable(),
                        Map.of(),
                        table.getConfiguration(),
                        table.getClassLoader(),
                        true));
        if (source == null) {
            return;
        }
        checkMetadata(
                table,
                source instanceof SupportsReadingMetadata
                        ? ((SupportsReadingMetadata) source).listReadableMetadata()
                        : Map.of(),
                false);
        // A connector sees these faults only when it makes its reader.
        Map<String, String> options = table.getCatalogTable().getOptions();
        SourceConnector connector = Connectors.findSource(connectorOf(table));
        refuseFault(table, batch ? connector.findBatchFault(options) : "");
        if (connector.lacksGroup(options)) {
            withoutGroup.add(nameOf(table));
        }
    }

    /** Call this after planning, which tells whether the sink gets updates. */
    public void sink(Context table, boolean getsUpdates) {
        checkKey(table, getsUpdates);
        Object sink = ask(
                table,
                () -> FactoryUtil.createDynamicTableSink(
                        null,
                        table.getObjectIdentifier(),
                        table.getCatalogTable(),
                        Map.of(),
                        table.getConfiguration(),
                        table.getClassLoader(),
                        true));
        if (sink == null) {
            return;
        }
        checkMetadata(
                table,
                sink instanceof SupportsWritingMetadata
                        ? ((SupportsWritingMetadata) sink).listWritableMetadata()
                        : Map.of(),
                true);
        if (table.getCatalogTable().isPartitioned() && !(sink instanceof SupportsPartitioning)) {
            throw refusal(table, "it cannot write partitions. Remove PARTITIONED BY");
        }
    }

    /** Returns what the factory makes; null: its answer is not known. */
    private Object ask(Context table, Supplier<Object> factory) {
        try {
            // Flink itself refuses a table that names no connector.
            if (connectorOf(table).isEmpty()
                    || Connectors.find(connectorOf(table)).has(Trait.QUIET_FACTORY)) {
                return factory.get();
            }
        } catch (RuntimeException | LinkageError e) {
            boolean hasPlaceholder =
                    unknownOptions.stream().anyMatch(table.getCatalogTable().getOptions()::containsKey);
            if (!lacksAJar(e) && !hasPlaceholder) {
                throw refusal(table, reason(e));
            }
        }
        unchecked.add(nameOf(table));
        return null;
    }

    private static boolean lacksAJar(Throwable failure) {
        return ExceptionUtils.findThrowable(failure, LinkageError.class).isPresent()
                || ExceptionUtils.findThrowableWithMessage(failure, "Could not find any ")
                        .isPresent();
    }

    /** The outermost message only repeats the table's options. The next one names the option, and the last one what is wrong. */
    private static String reason(Throwable failure) {
        Throwable first = failure.getCause() == null ? failure : failure.getCause();
        Throwable last = first;
        while (last.getCause() != null) {
            last = last.getCause();
        }
        return first.getMessage() + (last == first ? "" : " " + last.getMessage());
    }

    private static void checkKey(Context table, boolean getsUpdates) {
        Map<String, String> options = table.getCatalogTable().getOptions();
        refuseFault(
                table,
                Connectors.of(options).findKeyFault(options, table.getPrimaryKeyIndexes().length > 0, getsUpdates));
    }

    private static void refuseFault(Context table, String fault) {
        if (!fault.isEmpty()) {
            throw refusal(table, fault);
        }
    }

    private static void checkMetadata(Context table, Map<String, DataType> offered, boolean writes) {
        for (Column column : table.getCatalogTable().getResolvedSchema().getColumns()) {
            boolean isUsed = !writes || column.isPersisted();
            if (!(column instanceof Column.MetadataColumn) || !isUsed) {
                continue;
            }
            String key = ((Column.MetadataColumn) column).getMetadataKey().orElse(column.getName());
            if (!offered.containsKey(key)) {
                throw refusal(
                        table,
                        "it " + (writes ? "writes" : "has") + " no metadata '" + key + "', only " + offered.keySet()
                                + (writes ? ". Declare the column VIRTUAL" : ""));
            }
            DataType from = writes ? column.getDataType() : offered.get(key);
            DataType to = writes ? offered.get(key) : column.getDataType();
            if (!LogicalTypeCasts.supportsExplicitCast(from.getLogicalType(), to.getLogicalType())) {
                throw refusal(
                        table, "its metadata '" + key + "' is " + offered.get(key) + ", not " + column.getDataType());
            }
        }
    }

    private static String connectorOf(Context table) {
        return table.getCatalogTable().getOptions().getOrDefault("connector", "");
    }

    private static String nameOf(Context table) {
        return table.getObjectIdentifier().getObjectName();
    }

    private static ValidationException refusal(Context table, String why) {
        String who = connectorOf(table).isEmpty() ? "Flink" : "the connector " + connectorOf(table);
        return new ValidationException(who + " refuses the table " + nameOf(table) + ": " + why);
    }
}
