package dev.waterwheel.sql.trial;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.source.DataStreamScanProvider;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.DataType;

/** Gives what a system has said about a table, in place of its rows. Each column is a text. */
final class DescribedTable implements ScanTableSource {
    /** The hub sets it for `waterwheel discover`. Its value is the question. */
    static final String OPTION = "waterwheel.describe";

    private final List<List<String>> rows;
    private final DataType type;

    DescribedTable(List<List<String>> rows, DataType type) {
        this.rows = rows;
        this.type = type;
    }

    @Override
    public ChangelogMode getChangelogMode() {
        return ChangelogMode.insertOnly();
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
        TypeInformation<RowData> information = context.createTypeInformation(type);
        Collection<RowData> data = rows.stream()
                .map(row -> GenericRowData.of(
                        row.stream().map(StringData::fromString).toArray()))
                .collect(Collectors.toList());
        return new DataStreamScanProvider() {
            @Override
            public DataStream<RowData> produceDataStream(ProviderContext names, StreamExecutionEnvironment env) {
                return env.fromData(data, information);
            }

            @Override
            public boolean isBounded() {
                return true;
            }
        };
    }

    @Override
    public DescribedTable copy() {
        return this;
    }

    @Override
    public String asSummaryString() {
        return "description";
    }
}
