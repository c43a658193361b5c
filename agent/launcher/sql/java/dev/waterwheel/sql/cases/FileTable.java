package dev.waterwheel.sql.cases;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Formats;
import dev.waterwheel.sql.connectors.Trait;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;

/** A table that a test reads from a file. */
final class FileTable {
    final ObjectIdentifier id;
    final ResolvedSchema schema;
    final Map<String, String> options;

    /** Those of the file: the physical ones, and then those of metadata. */
    final List<Column> columns = new ArrayList<>();

    final List<String> names = new ArrayList<>();
    final List<LogicalType> types = new ArrayList<>();
    final List<Integer> key = new ArrayList<>();
    final ChangelogMode changes;
    final RecordFormat format;

    /** Hints give its reads different options of the format. */
    boolean hasSeveralFormats;

    /** The index of the column of event time; -1: there is none, or it is computed. */
    final int time;

    /** Each read of the table in the plan, by the id of its operator. */
    final Map<Integer, FileSource> scans = new TreeMap<>();

    /** Of the case that runs. */
    List<RowData> rows = List.of();

    FileTable(DynamicTableFactory.Context table, boolean batch) {
        id = table.getObjectIdentifier();
        schema = table.getCatalogTable().getResolvedSchema();
        options = table.getCatalogTable().getOptions();
        schema.getColumns().stream().filter(Column::isPhysical).forEach(columns::add);
        schema.getColumns().stream()
                .filter(column -> column instanceof Column.MetadataColumn)
                .forEach(columns::add);
        for (Column column : columns) {
            names.add(column.getName());
            types.add(column.getDataType().getLogicalType());
        }
        schema.getPrimaryKey().ifPresent(primary -> primary.getColumns().forEach(name -> key.add(names.indexOf(name))));
        time = schema.getWatermarkSpecs().stream()
                .mapToInt(watermark -> names.indexOf(watermark.getRowtimeAttribute()))
                .findFirst()
                .orElse(-1);
        format = new RecordFormat(table, columns);
        changes = changesOf(options, !key.isEmpty() && !batch);
    }

    /** What the table's own connector would tell the planner. */
    static ChangelogMode changesOf(Map<String, String> options, boolean streamsByKey) {
        Changes given = Connectors.findSource(Connectors.nameIn(options)).giveChanges(streamsByKey);
        if (given == Changes.UPSERTS || "upsert".equalsIgnoreCase(options.get("changelog-mode"))) {
            return ChangelogMode.newBuilder()
                    .addContainedKind(RowKind.UPDATE_AFTER)
                    .addContainedKind(RowKind.DELETE)
                    .build();
        }
        return given == Changes.ALL || Formats.nameIn(options).matches(Formats.OF_CHANGES)
                ? ChangelogMode.all()
                : ChangelogMode.insertOnly();
    }

    boolean canBeLookedUp() {
        return !Connectors.of(options).has(Trait.NO_LOOKUPS);
    }

    /** See table in internal/sqlcases. */
    Map<String, Object> describe() {
        Map<String, Object> about = new LinkedHashMap<>(TestedScript.describe(id.getObjectName(), names, types));
        about.put("format", format.describe());
        about.put("key", key);
        about.put("time", time < 0 ? "" : names.get(time));
        about.put(
                "computed",
                schema.getColumnNames().stream()
                        .filter(name -> !names.contains(name))
                        .collect(Collectors.toList()));
        about.put(
                "ops",
                changes.getContainedKinds().stream().map(RowKind::shortString).collect(Collectors.toList()));
        return about;
    }
}
