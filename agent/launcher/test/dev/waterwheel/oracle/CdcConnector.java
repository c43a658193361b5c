package dev.waterwheel.oracle;

import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;

/** The source of the base scripts. The runner replays it, since its name ends in "-cdc". */
public final class CdcConnector implements DynamicTableSourceFactory {
    @Override
    public String factoryIdentifier() {
        return "oracle-cdc";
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
        return new Reading.WithWatermarks(table.getCatalogTable().getOptions(), OracleConnector.columns(table));
    }
}
