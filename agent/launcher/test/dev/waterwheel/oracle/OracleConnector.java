package dev.waterwheel.oracle;

import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.types.logical.RowType;

/** The connector "oracle": a source, a sink, and with the option 'lookup.cache' a lookup table. It accepts any option. */
public final class OracleConnector implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    static RowType columns(DynamicTableFactory.Context table) {
        return (RowType) table.getPhysicalRowDataType().getLogicalType();
    }

    @Override
    public String factoryIdentifier() {
        return "oracle";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }

    @Override
    public DynamicTableSource createDynamicTableSource(DynamicTableFactory.Context table) {
        Map<String, String> options = table.getCatalogTable().getOptions();
        return options.containsKey("lookup.cache")
                ? new Reading.WithLookups(options, columns(table))
                : new Reading(options, columns(table));
    }

    @Override
    public DynamicTableSink createDynamicTableSink(DynamicTableFactory.Context table) {
        return new Writing(table.getCatalogTable().getOptions(), columns(table), table.getPrimaryKeyIndexes());
    }
}
