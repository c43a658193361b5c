package dev.waterwheel.sql.detour;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.script.StandIn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.sink.DataStreamSinkProvider;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory;

/** The sink of an {@link Output}. It describes the output, and refuses the changes that the table's own connector would refuse. */
public final class DetourSink extends StandIn implements DataStreamSinkProvider {
    /** The operator of output N has this name, followed by N. */
    public static final String OPERATOR = "Output ";

    private final Map<String, String> options;
    private final Output output;
    private final Supplier<OneInputStreamOperator<RowData, Void>> receiver;

    DetourSink(
            DynamicTableFactory.Context table,
            Output output,
            Supplier<OneInputStreamOperator<RowData, Void>> receiver) {
        super(table);
        options = table.getCatalogTable().getOptions();
        this.output = output;
        this.receiver = receiver;
        if (output.columns.isEmpty()) {
            describe(table.getCatalogTable().getResolvedSchema());
        }
    }

    /** Flink gives a sink the physical columns first, and then those of metadata. */
    private void describe(ResolvedSchema schema) {
        List<Column> written = new ArrayList<>();
        schema.getColumns().stream().filter(Column::isPhysical).forEach(written::add);
        schema.getColumns().stream()
                .filter(column -> column.isPersisted() && !column.isPhysical())
                .forEach(written::add);
        for (Column column : written) {
            output.columns.add(column.getName());
            output.types.add(column.getDataType().getLogicalType());
        }
        schema.getPrimaryKey()
                .ifPresent(key -> key.getColumns().forEach(name -> output.key.add(output.columns.indexOf(name))));
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
        Changes taken = Connectors.findSink(Connectors.nameIn(options)).takeChanges(options, !output.key.isEmpty());
        if (taken == Changes.UPSERTS) { // Flink 2.3 then asks for ON CONFLICT, also where rows are only appended
            return ChangelogMode.upsert();
        }
        return taken == Changes.INSERTS ? ChangelogMode.insertOnly() : super.getChangelogMode(requested);
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
        return this;
    }

    @Override
    public DataStreamSink<?> consumeDataStream(ProviderContext context, DataStream<RowData> rows) {
        return rows.transform(OPERATOR + output.number, Types.VOID, receiver.get())
                .setParallelism(1)
                .sinkTo(new DiscardingSink<>())
                .setParallelism(1);
    }
}
