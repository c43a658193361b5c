package dev.waterwheel.sql.connectors;

import java.io.IOException;
import java.util.function.Consumer;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.types.DataType;

/** Decodes the text of a file as a connector does, with the options of its format. A row is valid only while it is taken. */
public interface WholeFiles {
    void read(
            DynamicTableFactory.Context table,
            Configuration options,
            DataType type,
            String text,
            Consumer<RowData> taker)
            throws IOException;
}
