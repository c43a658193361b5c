package dev.waterwheel.sql.detour;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonGenerator;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The values of a row as texts. Nested values are JSON, bytes are Base64, and an instant is in UTC and ends in Z. */
public final class Cells {
    public static final ObjectMapper JSON = new ObjectMapper().enable(JsonGenerator.Feature.WRITE_BIGDECIMAL_AS_PLAIN);

    private Cells() {}

    /** A null stays null. */
    public static List<String> of(RowData row, List<LogicalType> types) {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            texts.add(text(field(row, types.get(i), i)));
        }
        return texts;
    }

    public static String json(Object value) {
        try {
            return JSON.writeValueAsString(value);
        } catch (JsonProcessingException e) { // it has only texts, numbers, lists and maps
            throw new IllegalStateException(e);
        }
    }

    private static String text(Object value) {
        if (value instanceof List || value instanceof Map || value instanceof BigDecimal) {
            return json(value);
        }
        return value == null ? null : value.toString();
    }

    private static Object field(RowData row, LogicalType type, int index) {
        return row.isNullAt(index)
                ? null
                : plain(RowData.createFieldGetter(type, index).getFieldOrNull(row), type);
    }

    private static Object plain(Object value, LogicalType type) {
        switch (type.getTypeRoot()) {
            case DECIMAL:
                return ((DecimalData) value).toBigDecimal();
            case DATE:
                return LocalDate.ofEpochDay((Integer) value).toString();
            case TIME_WITHOUT_TIME_ZONE:
                return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay((Integer) value * 1_000_000L));
            case TIMESTAMP_WITHOUT_TIME_ZONE:
                return timestamp(value);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE:
                return timestamp(value) + "Z";
            case BINARY:
            case VARBINARY:
                return Base64.getEncoder().encodeToString((byte[]) value);
            case ARRAY:
                return elements((ArrayData) value, type.getChildren().get(0));
            case MAP:
                return entries((MapData) value, type, type.getChildren().get(1));
            case MULTISET:
                return entries((MapData) value, type, new IntType());
            case ROW:
            case STRUCTURED_TYPE:
                return fields((RowData) value, type);
            default:
                return value instanceof Number || value instanceof Boolean ? value : value.toString();
        }
    }

    /** With a fraction of a second only if it has one. */
    private static String timestamp(Object value) {
        LocalDateTime time = ((TimestampData) value).toLocalDateTime();
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time).replace('T', ' ');
    }

    private static List<Object> elements(ArrayData array, LogicalType type) {
        ArrayData.ElementGetter getter = ArrayData.createElementGetter(type);
        List<Object> all = new ArrayList<>();
        for (int i = 0; i < array.size(); i++) {
            all.add(array.isNullAt(i) ? null : plain(getter.getElementOrNull(array, i), type));
        }
        return all;
    }

    /** Sorted by their keys, so that equal maps have one text. */
    private static Map<String, Object> entries(MapData map, LogicalType type, LogicalType ofValues) {
        List<Object> keys = elements(map.keyArray(), type.getChildren().get(0));
        List<Object> values = elements(map.valueArray(), ofValues);
        Map<String, Object> all = new TreeMap<>();
        for (int i = 0; i < keys.size(); i++) {
            all.put(String.valueOf(text(keys.get(i))), values.get(i));
        }
        return all;
    }

    private static Map<String, Object> fields(RowData row, LogicalType type) {
        List<String> names = LogicalTypeChecks.getFieldNames(type);
        Map<String, Object> all = new LinkedHashMap<>();
        for (int i = 0; i < names.size(); i++) {
            all.put(names.get(i), field(row, type.getChildren().get(i), i));
        }
        return all;
    }
}
