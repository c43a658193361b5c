package dev.waterwheel.oracle;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.sink.DataStreamSinkProvider;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;

/** A sink that writes the {@link Table} of its option 'table-name': upserts if it has a key, else rows and their retractions. */
final class Writing implements DynamicTableSink, DataStreamSinkProvider, Serializable {
    private static final long serialVersionUID = 1;

    private final Map<String, String> options;
    private final RowType columns;
    private final int[] keys;

    Writing(Map<String, String> options, RowType columns, int[] keys) {
        this.options = new TreeMap<>(options);
        this.columns = columns;
        this.keys = keys;
    }

    private Table table() {
        return Table.named(options.getOrDefault("table-name", ""));
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
        table().appended |=
                requested.containsOnly(RowKind.INSERT); // Flink also asks with all kinds, whatever the query
        return keys.length > 0 ? ChangelogMode.upsert() : ChangelogMode.all();
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
        return this;
    }

    /** The interface of sinks differs between the versions of Flink. That of filters does not. */
    @Override
    public DataStreamSink<?> consumeDataStream(ProviderContext context, DataStream<RowData> rows) {
        return rows.filter(this::write).sinkTo(new DiscardingSink<>());
    }

    private boolean write(RowData row) {
        boolean adds = row.getRowKind() == RowKind.INSERT || row.getRowKind() == RowKind.UPDATE_AFTER;
        if (keys.length > 0) {
            table().upsert(key(row), adds ? value(row) : null);
        } else {
            table().count(value(row), adds);
        }
        return false;
    }

    /** As in Kafka, two keys are the same only if their bytes are. */
    private String key(RowData row) {
        List<String> fields = new ArrayList<>();
        for (int key : keys) {
            fields.add(columns.getFieldNames().get(key) + "=" + field(row, key));
        }
        return options.getOrDefault("key.format", "json") + fields;
    }

    private String value(RowData row) {
        List<Object> byPosition = new ArrayList<>();
        Map<String, Object> byName = new TreeMap<>();
        for (int i = 0; i < row.getArity(); i++) {
            byPosition.add(field(row, i));
            byName.compute(columns.getFieldNames().get(i), (name, none) -> byPosition.get(byPosition.size() - 1));
        }
        return (Reading.readsByName(options) ? byName : byPosition).toString();
    }

    private Object field(RowData row, int index) {
        return RowData.createFieldGetter(columns.getTypeAt(index).copy(true), index)
                .getFieldOrNull(row);
    }

    @Override
    public DynamicTableSink copy() {
        return new Writing(options, columns, keys);
    }

    @Override
    public String asSummaryString() {
        return "oracle";
    }
}
