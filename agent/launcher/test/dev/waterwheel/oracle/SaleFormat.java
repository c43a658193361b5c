package dev.waterwheel.oracle;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.serialization.AbstractDeserializationSchema;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.format.DecodingFormat;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.factories.DeserializationFormatFactory;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.types.DataType;
import org.apache.flink.types.RowKind;

/** The format "sale", in which a line that begins with a minus is a deletion. It tells the oracle which records each source of a job has read. */
public final class SaleFormat implements DeserializationFormatFactory {
    private static final ConfigOption<Input> INPUT =
            ConfigOptions.key("input").enumType(Input.class).defaultValue(Input.APPENDED);
    private static final Map<UUID, Set<String>> READ = new ConcurrentHashMap<>();

    static final class Lines extends AbstractDeserializationSchema<RowData> {
        private static final long serialVersionUID = 1;

        final String table;
        private final UUID source = UUID.randomUUID();

        Lines(String table) {
            this.table = table;
        }

        Set<String> idsRead() {
            return READ.computeIfAbsent(source, key -> ConcurrentHashMap.newKeySet());
        }

        @Override
        public RowData deserialize(byte[] line) {
            String[] fields = new String(line, StandardCharsets.UTF_8).split(",");
            idsRead().add(fields[0]);
            return GenericRowData.ofKind(
                    line[0] == '-' ? RowKind.DELETE : RowKind.INSERT,
                    StringData.fromString(fields[0].replace("-", "")),
                    StringData.fromString(fields[1]),
                    Long.valueOf(fields[2]),
                    Long.valueOf(fields[3]));
        }
    }

    @Override
    public DecodingFormat<DeserializationSchema<RowData>> createDecodingFormat(
            DynamicTableFactory.Context table, ReadableConfig options) {
        return new DecodingFormat<>() {
            @Override
            public DeserializationSchema<RowData> createRuntimeDecoder(
                    DynamicTableSource.Context context, DataType type) {
                return new Lines(table.getObjectIdentifier().getObjectName());
            }

            @Override
            public ChangelogMode getChangelogMode() {
                return options.get(INPUT).changes();
            }
        };
    }

    @Override
    public String factoryIdentifier() {
        return "sale";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of(INPUT);
    }
}
