package dev.waterwheel.oracle;

import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.connector.source.abilities.SupportsWatermarkPushDown;
import org.apache.flink.table.connector.source.lookup.LookupFunctionProvider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;

/** A table that reads an {@link Input}. The options 'table-name', 'shard' and 'seed' choose its records. */
class Reading implements ScanTableSource {
    // Options that only a Reference sets.
    static final String FIRST_HALF = "reference.first-half";
    static final String EARLIER_DATA = "reference.earlier-data";
    static final String EARLIER_FIELDS = "reference.earlier-fields";

    final Map<String, String> options;
    final RowType columns;
    WatermarkStrategy<RowData> watermarks = WatermarkStrategy.noWatermarks();

    Reading(Map<String, String> options, RowType columns) {
        this.options = options;
        this.columns = columns;
    }

    /** Without the owner of the table, since a reference reads the same records under another one. */
    static String dataOf(Map<String, String> options) {
        return options.getOrDefault("table-name", "").replaceFirst(".*\\.", "") + options.getOrDefault("shard", "");
    }

    static boolean readsByName(Map<String, String> options) {
        return options.getOrDefault("value.format", options.getOrDefault("format", "json"))
                .endsWith("json");
    }

    long seed() {
        return Long.parseLong(options.getOrDefault("seed", "0"));
    }

    private Input input() {
        return Input.valueOf(options.getOrDefault("input", "APPENDED"));
    }

    @Override
    public ChangelogMode getChangelogMode() {
        return input().changes();
    }

    @Override
    public ScanRuntimeProvider getScanRuntimeProvider(ScanContext context) {
        List<String> fields = readsByName(options) ? Input.FIELDS : columns.getFieldNames();
        List<String> earlierFields = options.containsKey(EARLIER_FIELDS)
                ? List.of(options.get(EARLIER_FIELDS).split(","))
                : fields;
        return SourceProvider.of(new InputSource(
                input(),
                dataOf(options),
                seed(),
                List.of(new Decoder(columns, earlierFields), new Decoder(columns, fields)),
                InputSource.FirstHalf.valueOf(options.getOrDefault(FIRST_HALF, "BEFORE_THE_EDIT")),
                watermarks));
    }

    @Override
    public DynamicTableSource copy() {
        return new Reading(options, columns);
    }

    @Override
    public String asSummaryString() {
        return "oracle";
    }

    /** Emits a watermark after each row. Flink's own operator goes by the clock, so chance would decide which rows are late. */
    static final class WithWatermarks extends Reading implements SupportsWatermarkPushDown {
        WithWatermarks(Map<String, String> options, RowType columns) {
            super(options, columns);
        }

        @Override
        public void applyWatermark(WatermarkStrategy<RowData> strategy) {
            watermarks = strategy;
        }

        @Override
        public DynamicTableSource copy() {
            Reading copy = new WithWatermarks(options, columns);
            copy.watermarks = watermarks;
            return copy;
        }
    }

    static final class WithLookups extends Reading implements LookupTableSource {
        WithLookups(Map<String, String> options, RowType columns) {
            super(options, columns);
        }

        @Override
        public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
            List<String> data = List.of(options.getOrDefault(EARLIER_DATA, dataOf(options)), dataOf(options));
            return LookupFunctionProvider.of(
                    new ShopLookup(data, seed(), new Decoder(columns, Input.FIELDS), context.getKeys()));
        }

        @Override
        public DynamicTableSource copy() {
            return new WithLookups(options, columns);
        }
    }
}
