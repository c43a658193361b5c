package dev.waterwheel.sql.connectors.files;

import dev.waterwheel.sql.connectors.WholeFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.src.FileSourceSplit;
import org.apache.flink.connector.file.src.reader.BulkFormat;
import org.apache.flink.connector.file.src.util.Utils;
import org.apache.flink.connector.file.table.factories.BulkReaderFormatFactory;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.runtime.connector.source.ScanRuntimeProviderContext;
import org.apache.flink.table.types.DataType;

/** Flink has another reader for files in CSV than for messages. The two differ in quotes, and after an error. */
final class CsvFiles implements WholeFiles {
    @Override
    public void read(
            DynamicTableFactory.Context table,
            Configuration options,
            DataType type,
            String text,
            Consumer<RowData> taker)
            throws IOException {
        BulkFormat<RowData, FileSourceSplit> format = FactoryUtil.discoverFactory(
                        table.getClassLoader(), BulkReaderFormatFactory.class, "csv")
                .createDecodingFormat(table, options)
                .createRuntimeDecoder(ScanRuntimeProviderContext.INSTANCE, type);
        Path file = Files.createTempFile("records", null);
        try {
            long size = Files.size(Files.writeString(file, text));
            FileSourceSplit whole =
                    new FileSourceSplit("", new org.apache.flink.core.fs.Path(file.toUri()), 0, size, 0, size);
            Utils.forEachRemaining(format.createReader(new Configuration(), whole), taker);
        } finally {
            Files.delete(file);
        }
    }
}
