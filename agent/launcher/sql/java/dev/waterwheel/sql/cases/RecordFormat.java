package dev.waterwheel.sql.cases;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Formats;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.WholeFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DeserializationFormatFactory;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.runtime.connector.source.ScanRuntimeProviderContext;
import org.apache.flink.table.types.DataType;
import org.apache.flink.util.Collector;
import org.apache.flink.util.SimpleUserCodeClassLoader;
import org.apache.flink.util.UserCodeClassLoader;

/** Reads records with Flink's own format, and with the options of their table. */
public final class RecordFormat implements DeserializationSchema.InitializationContext {
    /** Empty: a test cannot read records of the table. */
    public final String name;

    /** The indexes of the columns that a record has. The others come from metadata, a message's key, or a file's path. */
    public final List<Integer> columns = new ArrayList<>();

    private final DynamicTableFactory.Context table;
    private final List<Column> all;
    private final Map<String, String> options = new HashMap<>();
    private final WholeFiles wholeFiles;
    private DeserializationSchema<RowData> decoder;

    /** Each row that it returns has all these columns. */
    public RecordFormat(DynamicTableFactory.Context table, List<Column> all) {
        this.table = table;
        this.all = all;
        Map<String, String> ofTable = table.getCatalogTable().getOptions();
        String named = Formats.nameIn(ofTable);
        name = named.matches(Formats.OF_TEXT) ? named : "";
        wholeFiles = Connectors.findSource(Connectors.nameIn(ofTable)).findFileReader(name);
        String prefix = (ofTable.containsKey("value.format") ? "value." : "") + name + ".";
        ofTable.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                options.put(key.substring(prefix.length()), value);
            }
        });
        List<String> elsewhere = storedElsewhere(table.getCatalogTable());
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).isPhysical() && !elsewhere.contains(all.get(i).getName())) {
                columns.add(i);
            }
        }
    }

    private List<String> storedElsewhere(ResolvedCatalogTable declared) {
        Map<String, String> ofTable = declared.getOptions();
        if (isOfFiles()) {
            return declared.getPartitionKeys();
        } else if (!"EXCEPT_KEY".equalsIgnoreCase(ofTable.get("value.fields-include"))) {
            return List.of();
        } else if (ofTable.containsKey("key.fields")) {
            return List.of(ofTable.get("key.fields").strip().split("\\s*;\\s*"));
        }
        return declared.getResolvedSchema()
                .getPrimaryKey()
                .map(UniqueConstraint::getColumns)
                .orElse(List.of());
    }

    /** See format in internal/sqlcases. */
    public Map<String, Object> describe() {
        return Map.of("name", name, "columns", columns, "options", options);
    }

    public boolean isOfFiles() {
        return Connectors.of(table.getCatalogTable().getOptions()).has(Trait.DIRECTORY);
    }

    public boolean readsWholeFiles() {
        return wholeFiles != null;
    }

    /** A record can give no row, or several. */
    public List<GenericRowData> read(String record) throws Exception {
        if (decoder == null) {
            DeserializationSchema<RowData> made = FactoryUtil.discoverFactory(
                            table.getClassLoader(), DeserializationFormatFactory.class, name)
                    .createDecodingFormat(table, Configuration.fromMap(options))
                    .createRuntimeDecoder(ScanRuntimeProviderContext.INSTANCE, type());
            made.open(this);
            decoder = made;
        }
        List<GenericRowData> rows = new ArrayList<>();
        decoder.deserialize(record.getBytes(UTF_8), new Collector<RowData>() {
            /** JSON emits null for some broken records. A job throws here too, and the format then skips the record. */
            @Override
            public void collect(RowData row) {
                rows.add(withAllColumns(Objects.requireNonNull(row, "the record is no row")));
            }

            @Override
            public void close() {}
        });
        return rows;
    }

    public List<GenericRowData> readFile(String text) throws IOException {
        List<GenericRowData> rows = new ArrayList<>();
        wholeFiles.read(table, Configuration.fromMap(options), type(), text, row -> rows.add(withAllColumns(row)));
        return rows;
    }

    private DataType type() {
        return DataTypes.ROW(columns.stream()
                        .map(all::get)
                        .map(column -> DataTypes.FIELD(column.getName(), column.getDataType()))
                        .toArray(DataTypes.Field[]::new))
                .notNull();
    }

    private GenericRowData withAllColumns(RowData decoded) {
        GenericRowData row = new GenericRowData(decoded.getRowKind(), all.size());
        for (int i = 0; i < columns.size(); i++) {
            DataType type = all.get(columns.get(i)).getDataType().nullable();
            row.setField(
                    columns.get(i),
                    RowData.createFieldGetter(type.getLogicalType(), i).getFieldOrNull(decoded));
        }
        return row;
    }

    @Override
    public MetricGroup getMetricGroup() {
        return new UnregisteredMetricsGroup();
    }

    @Override
    public UserCodeClassLoader getUserCodeClassLoader() {
        return SimpleUserCodeClassLoader.create(table.getClassLoader());
    }
}
