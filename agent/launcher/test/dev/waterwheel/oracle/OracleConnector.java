package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.sink.DataStreamSinkProvider;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.types.RowKind;

/** The connector "oracle": reads an {@link Input}, or writes a {@link Table} of BIGINT columns. */
public final class OracleConnector implements DynamicTableSourceFactory, DynamicTableSinkFactory {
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
        return new Reading(Input.valueOf(options.get("input")), Long.parseLong(options.get("seed")));
    }

    @Override
    public DynamicTableSink createDynamicTableSink(DynamicTableFactory.Context table) {
        return new Writing(table.getCatalogTable().getOptions().get("table-name"), table.getPrimaryKeyIndexes().length);
    }

    private static final class Reading implements ScanTableSource {
        private final Input input;
        private final long seed;

        Reading(Input input, long seed) {
            this.input = input;
            this.seed = seed;
        }

        @Override
        public ChangelogMode getChangelogMode() {
            return input.changes();
        }

        @Override
        public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
            return SourceProvider.of(new InputSource(input, seed));
        }

        @Override
        public DynamicTableSource copy() {
            return new Reading(input, seed);
        }

        @Override
        public String asSummaryString() {
            return "oracle";
        }
    }

    private static final class Writing implements DynamicTableSink, DataStreamSinkProvider {
        private final String name;
        private final int keys;

        Writing(String name, int keys) {
            this.name = name;
            this.keys = keys;
        }

        @Override
        public ChangelogMode getChangelogMode(ChangelogMode requested) {
            return keys > 0 ? ChangelogMode.upsert() : ChangelogMode.all();
        }

        @Override
        public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
            return this;
        }

        /** The interface of sinks differs between the versions of Flink. That of filters does not. */
        @Override
        public DataStreamSink<?> consumeDataStream(ProviderContext context, DataStream<RowData> rows) {
            String table = name;
            int keyColumns = keys;
            return rows.filter(row -> write(table, keyColumns, row)).sinkTo(new DiscardingSink<>());
        }

        private static boolean write(String table, int keys, RowData row) {
            List<Long> values = new ArrayList<>();
            for (int i = 0; i < row.getArity(); i++) {
                values.add(row.isNullAt(i) ? null : row.getLong(i));
            }
            Table.named(table)
                    .write(
                            values,
                            row.getRowKind() == RowKind.INSERT || row.getRowKind() == RowKind.UPDATE_AFTER,
                            keys);
            return false;
        }

        @Override
        public DynamicTableSink copy() {
            return new Writing(name, keys);
        }

        @Override
        public String asSummaryString() {
            return "oracle";
        }
    }
}
