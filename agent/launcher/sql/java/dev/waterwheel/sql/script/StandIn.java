package dev.waterwheel.sql.script;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.TableDistribution;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.sink.abilities.SupportsBucketing;
import org.apache.flink.table.connector.sink.abilities.SupportsOverwrite;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.factories.Factory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.DataType;
import org.apache.flink.types.RowKind;

/**
 * Takes the place of a table that a dry run has created or changed in memory only. The real connector would not find the
 * table, or would create it. As a sink it can be planned; as a source it only lets Flink check the query.
 */
public class StandIn implements DynamicTableSink, DynamicTableSource, SupportsOverwrite, SupportsPartitioning, SupportsBucketing,
        SupportsReadingMetadata, SupportsWritingMetadata {
    private final ResolvedSchema schema;

    public StandIn(DynamicTableFactory.Context table) {
        schema = table.getCatalogTable().getResolvedSchema();
    }

    /** Makes stand-ins for changed tables, and leaves the others to their connectors. */
    static final class Factories implements DynamicTableSinkFactory, DynamicTableSourceFactory {
        private final Factory real;
        private final Predicate<ObjectPath> changed;
        private final Map<ObjectIdentifier, Boolean> made;

        Factories(Factory real, Predicate<ObjectPath> changed, Map<ObjectIdentifier, Boolean> made) {
            this.real = real;
            this.changed = changed;
            this.made = made;
        }

        @Override
        public DynamicTableSink createDynamicTableSink(DynamicTableFactory.Context table) {
            if (changed.test(table.getObjectIdentifier().toObjectPath())) {
                made.putIfAbsent(table.getObjectIdentifier(), false);
                return new StandIn(table);
            }
            return FactoryUtil.createDynamicTableSink(real instanceof DynamicTableSinkFactory ? (DynamicTableSinkFactory) real : null,
                    table.getObjectIdentifier(), table.getCatalogTable(), Map.of(), table.getConfiguration(), table.getClassLoader(), table.isTemporary());
        }

        @Override
        public DynamicTableSource createDynamicTableSource(DynamicTableFactory.Context table) {
            if (changed.test(table.getObjectIdentifier().toObjectPath())) {
                made.put(table.getObjectIdentifier(), true);
                return new StandIn(table);
            }
            return FactoryUtil.createDynamicTableSource(real instanceof DynamicTableSourceFactory ? (DynamicTableSourceFactory) real : null,
                    table.getObjectIdentifier(), table.getCatalogTable(), Map.of(), table.getConfiguration(), table.getClassLoader(), table.isTemporary());
        }

        @Override
        public String factoryIdentifier() {
            return "stand-in";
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

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
        return schema.getPrimaryKey().isPresent() && !requested.containsOnly(RowKind.INSERT) ? ChangelogMode.upsert() : requested;
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
        return SinkV2Provider.of(new DiscardingSink<>());
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
        Map<String, DataType> metadata = new LinkedHashMap<>();
        for (Column column : schema.getColumns()) {
            if (column instanceof Column.MetadataColumn) {
                metadata.put(((Column.MetadataColumn) column).getMetadataKey().orElse(column.getName()), column.getDataType());
            }
        }
        return metadata;
    }

    @Override
    public Map<String, DataType> listWritableMetadata() {
        return listReadableMetadata();
    }

    @Override
    public Set<TableDistribution.Kind> listAlgorithms() {
        return Set.of(TableDistribution.Kind.values());
    }

    @Override
    public boolean requiresBucketCount() {
        return false;
    }

    @Override
    public StandIn copy() {
        return this;
    }

    @Override
    public String asSummaryString() {
        return "stand-in";
    }

    @Override
    public void applyOverwrite(boolean overwrite) {}

    @Override
    public void applyStaticPartition(Map<String, String> partition) {}

    @Override
    public void applyReadableMetadata(List<String> keys, DataType type) {}

    @Override
    public void applyWritableMetadata(List<String> keys, DataType type) {}
}
