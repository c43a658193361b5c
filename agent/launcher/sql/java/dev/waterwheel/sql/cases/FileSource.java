package dev.waterwheel.sql.cases;

import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.detour.HeldRows;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkGeneratorSupplier;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.source.DataStreamScanProvider;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.connector.source.lookup.LookupFunctionProvider;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.LookupFunction;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.clock.RelativeClock;
import org.apache.flink.util.clock.SystemClock;

/** One read of a {@link FileTable}. Its operator only marks the place in the plan at which the rows enter. */
class FileSource
        implements ScanTableSource, DataStreamScanProvider, SupportsReadingMetadata, SupportsWatermarkPushDown {
    /** Flink serializes a lookup's function, which therefore finds its source by a number. */
    private static final List<FileSource> LOOKED_UP = new ArrayList<>();

    final FileTable table;

    /** The indexes of the table's columns that the plan reads. */
    private List<Integer> read;

    /** Null: the read has no watermarks. */
    private WatermarkStrategy<RowData> strategy;

    private FileSource(FileTable table) {
        this.table = table;
        applyReadableMetadata(List.of(), null);
    }

    static FileSource of(FileTable table) {
        return table.canBeLookedUp() ? new WithLookups(table) : new FileSource(table);
    }

    RowData project(RowData row) {
        GenericRowData projected = new GenericRowData(row.getRowKind(), read.size());
        for (int i = 0; i < read.size(); i++) {
            projected.setField(i, ((GenericRowData) row).getField(read.get(i)));
        }
        return projected;
    }

    /** The watermark after each row so far; the lowest number while there is none. */
    static final class Watermarks implements WatermarkOutput, WatermarkGeneratorSupplier.Context {
        private final WatermarkGenerator<RowData> generator;
        private long highest = Long.MIN_VALUE;

        Watermarks(FileSource source) {
            generator = source.strategy == null
                    ? null
                    : FixedClock.within(source.strategy).createWatermarkGenerator(this);
        }

        long after(RowData projected) {
            if (generator != null) {
                generator.onEvent(projected, Long.MIN_VALUE, this);
                generator.onPeriodicEmit(this);
            }
            return highest;
        }

        @Override
        public void emitWatermark(Watermark watermark) {
            highest = Math.max(highest, watermark.getTimestamp());
        }

        @Override
        public void markIdle() {}

        @Override
        public void markActive() {}

        @Override
        public MetricGroup getMetricGroup() {
            return new UnregisteredMetricsGroup();
        }

        @Override
        public RelativeClock getInputActivityClock() {
            return SystemClock.getInstance();
        }
    }

    @Override
    public DataStream<RowData> produceDataStream(ProviderContext context, StreamExecutionEnvironment env) {
        DataStream<RowData> rows = env.fromSequence(0, 0).map(number -> null, TypeInformation.of(RowData.class));
        table.scans.put(rows.getId(), this);
        return rows;
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
        Map<String, DataType> all = new LinkedHashMap<>();
        table.columns.stream()
                .filter(column -> !column.isPhysical())
                .forEach(column -> all.put(keyOf(column), column.getDataType()));
        return all;
    }

    private static String keyOf(Column metadata) {
        return ((Column.MetadataColumn) metadata).getMetadataKey().orElse(metadata.getName());
    }

    @Override
    public void applyReadableMetadata(List<String> keys, DataType type) {
        int physical = (int) table.columns.stream().filter(Column::isPhysical).count();
        List<String> all = new ArrayList<>(listReadableMetadata().keySet());
        read = IntStream.range(0, physical).boxed().collect(Collectors.toList());
        keys.forEach(key -> read.add(physical + all.indexOf(key)));
    }

    @Override
    public void applyWatermark(WatermarkStrategy<RowData> watermarks) {
        strategy = watermarks;
    }

    @Override
    public ChangelogMode getChangelogMode() {
        return table.changes;
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
        return this;
    }

    @Override
    public boolean isBounded() {
        return true;
    }

    @Override
    public FileSource copy() {
        FileSource copy = of(table);
        copy.read = read;
        copy.strategy = strategy;
        return copy;
    }

    @Override
    public String asSummaryString() {
        return "file of a test";
    }

    private static final class WithLookups extends FileSource implements LookupTableSource {
        WithLookups(FileTable table) {
            super(table);
        }

        @Override
        public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
            LOOKED_UP.add(this);
            return LookupFunctionProvider.of(new Lookup(LOOKED_UP.size() - 1, context.getKeys()));
        }
    }

    /** Answers from the table after all its rows. Of rows with the same primary key it has the last one. */
    public static final class Lookup extends LookupFunction {
        private static final long serialVersionUID = 1;

        private final int number;
        private final int[][] keys;
        private transient List<LogicalType> types;
        private transient Map<List<String>, List<RowData>> index;

        Lookup(int number, int[][] keys) {
            this.number = number;
            this.keys = keys;
        }

        @Override
        public Collection<RowData> lookup(RowData key) {
            if (index == null) {
                load(LOOKED_UP.get(number));
            }
            return index.getOrDefault(Cells.of(key, types), List.of());
        }

        private void load(FileSource source) {
            FileTable table = source.table;
            HeldRows held = new HeldRows(table.key, Integer.MAX_VALUE, Long.MAX_VALUE);
            Map<List<String>, RowData> byTexts = new HashMap<>();
            for (RowData row : table.rows) {
                List<String> texts = Cells.of(row, table.types);
                held.take(row.getRowKind(), texts);
                byTexts.put(texts, row);
            }
            List<Integer> columns = new ArrayList<>();
            for (int[] path : keys) {
                columns.add(source.read.get(path[0]));
            }
            types = columns.stream().map(table.types::get).collect(Collectors.toList());
            index = new HashMap<>();
            for (List<String> texts : held.rows()) {
                RowData row = source.project(byTexts.get(texts));
                row.setRowKind(RowKind.INSERT);
                List<String> key = columns.stream().map(texts::get).collect(Collectors.toList());
                index.computeIfAbsent(key, none -> new ArrayList<>()).add(row);
            }
        }
    }
}
