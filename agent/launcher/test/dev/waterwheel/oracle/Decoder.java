package dev.waterwheel.oracle;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;

/** Fills the declared columns from a record of an {@link Input}, as a format does. What is missing or has another type is NULL. */
final class Decoder implements Serializable {
    private static final long serialVersionUID = 1;

    private final RowType columns;

    /** The names of the columns that get the fields of a record, in their order. */
    private final List<String> fields;

    Decoder(RowType columns, List<String> fields) {
        this.columns = columns;
        this.fields = new ArrayList<>(fields);
    }

    GenericRowData decode(Row record) {
        GenericRowData row = new GenericRowData(record.getKind(), columns.getFieldCount());
        for (int i = 0; i < row.getArity(); i++) {
            int field = fields.indexOf(columns.getFieldNames().get(i));
            row.setField(i, field < 0 || field >= record.getArity() ? null : convert(record.getField(field), i));
            if (row.isNullAt(i) && !columns.getTypeAt(i).isNullable()) {
                throw new IllegalArgumentException(
                        "No value for " + columns.getFieldNames().get(i));
            }
        }
        return row;
    }

    private Object convert(Object value, int column) {
        switch (columns.getTypeAt(column).getTypeRoot()) {
            case VARCHAR:
                return value == null ? null : StringData.fromString(value.toString());
            case INTEGER:
                return value instanceof Long ? (Object) ((Long) value).intValue() : null;
            case BIGINT:
                return value instanceof Long ? value : null;
            default:
                return null;
        }
    }
}
