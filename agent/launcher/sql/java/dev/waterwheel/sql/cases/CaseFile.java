package dev.waterwheel.sql.cases;

import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.script.Cause;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;

/** Makes rows of the entries of one file. See content in internal/sqlcases. */
final class CaseFile {
    final List<RowData> rows = new ArrayList<>();

    /** For each row, the index of its entry. */
    final List<Integer> origins = new ArrayList<>();

    /** The first one of each column; -1: of a whole entry. */
    final Map<Integer, Object> faults = new LinkedHashMap<>();

    final List<Object> notes = new ArrayList<>();

    private final int number;
    private final JsonNode content;
    private final JsonNode entries;
    private final Values values;
    private final List<LogicalType> types;

    CaseFile(int number, JsonNode content, Values values, List<LogicalType> types) {
        this.number = number;
        this.content = content;
        this.values = values;
        this.types = types;
        entries = content.get("rows");
    }

    void readRows() {
        for (int entry = 0; entry < entries.size(); entry++) {
            add(entry, new GenericRowData(types.size()), List.of());
        }
    }

    void readInput(FileTable table) {
        if (!content.path("hasRecords").asBoolean()) {
            readRows();
            noteOtherReading(table);
            return;
        }
        if (table.hasSeveralFormats) {
            fault(-1, "hints give the table several formats, and a test can read its records only in one");
        } else if (table.format.readsWholeFiles()) {
            readWholeFile(table.format);
        } else {
            readRecords(table.format);
        }
        requireValues(table);
        noteSkipped(table.format);
    }

    /** Gives the row the values of its entry, apart from the columns that a format has read. */
    private void add(int entry, GenericRowData row, List<Integer> decoded) {
        JsonNode texts = entries.get(entry);
        if (row.getRowKind() == RowKind.INSERT) {
            row.setRowKind(Arrays.stream(RowKind.values())
                    .filter(kind -> kind.shortString().equals(texts.get("op").asText()))
                    .findFirst()
                    .orElseThrow());
        }
        for (int i = 0; i < types.size(); i++) {
            try {
                if (!decoded.contains(i)) {
                    row.setField(i, values.read(texts.get("values").get(i).textValue(), types.get(i)));
                }
            } catch (Values.Wrong e) {
                faults.putIfAbsent(i, Case.fault(number, entry, i, e.getMessage()));
            }
        }
        rows.add(row);
        origins.add(entry);
    }

    /** Null: the entry has only values. */
    private String record(int entry) {
        return entries.get(entry).path("record").textValue();
    }

    private void readRecords(RecordFormat format) {
        for (int entry = 0; entry < entries.size(); entry++) {
            if (record(entry) == null) {
                add(entry, new GenericRowData(types.size()), List.of());
                continue;
            }
            try {
                for (GenericRowData row : format.read(record(entry))) {
                    add(entry, row, format.columns);
                }
            } catch (Exception e) {
                unreadable(entry, format, e);
                return;
            }
        }
    }

    /** The reader of files tells no lines. So a row gets the next line that gives the same row when it is read alone. */
    private void readWholeFile(RecordFormat format) {
        Map<List<String>, TreeSet<Integer>> lines = new HashMap<>();
        int firstUnreadable = -1;
        for (int entry = entries.size() - 1; entry >= 0; entry--) {
            try {
                for (RowData row : format.read(record(entry))) {
                    lines.computeIfAbsent(Cells.of(row, types), none -> new TreeSet<>())
                            .add(entry);
                }
            } catch (Exception e) {
                firstUnreadable = entry;
            }
        }
        try {
            int entry = -1;
            for (GenericRowData row : format.readFile(content.path("text").asText())) {
                Integer same = lines.getOrDefault(Cells.of(row, types), new TreeSet<>())
                        .higher(entry);
                entry = same != null ? same : Math.min(entry + 1, entries.size() - 1);
                add(entry, row, format.columns);
            }
        } catch (IOException | RuntimeException e) {
            unreadable(firstUnreadable, format, e);
        }
    }

    private void unreadable(int entry, RecordFormat format, Exception cause) {
        String why = Cause.telling(cause).replaceAll(" (at|\\(start marker at) \\[Source: .*", "");
        fault(entry, "the job would fail, since its format " + format.name + " cannot read this: " + why);
    }

    /** A format checks neither. A source of files fails without an event time, and Kafka leaves that to the query. */
    private void requireValues(FileTable table) {
        for (int column : table.format.columns) {
            boolean isTime = column == table.time && table.format.isOfFiles();
            if (types.get(column).isNullable() && !isTime) {
                continue;
            }
            for (int i = 0; i < rows.size(); i++) {
                if (rows.get(i).isNullAt(column) && record(origins.get(i)) != null) {
                    fault(
                            origins.get(i),
                            table.names.get(column) + ": the format " + table.format.name
                                    + " reads NULL, but the column is " + (isTime ? "the event time" : "NOT NULL"));
                }
            }
        }
    }

    private void noteSkipped(RecordFormat format) {
        BitSet read = new BitSet();
        origins.forEach(read::set);
        int skipped = entries.size() - read.cardinality();
        if (skipped > 0) {
            note(
                    read.nextClearBit(0),
                    "the format " + format.name + " makes no row of " + skipped + " of " + entries.size()
                            + " lines. This is the first");
        }
    }

    /** Rows below a line of names may be real records, to which somebody has added that line. */
    private void noteOtherReading(FileTable table) {
        for (int entry = 0; entry < entries.size(); entry++) {
            String other = record(entry) == null ? "" : otherReading(entry, table);
            if (!other.isEmpty()) {
                note(
                        entry,
                        "the job's format would " + other + ". If these are real records, remove the line of names");
                return;
            }
        }
    }

    /** Empty: the format reads the same row. */
    private String otherReading(int entry, FileTable table) {
        List<GenericRowData> decoded;
        try {
            decoded = table.format.read(record(entry));
        } catch (Exception e) {
            return "fail on this line";
        }
        if (decoded.isEmpty()) {
            return "skip this line";
        }
        List<String> ofJob = Cells.of(decoded.get(0), types);
        List<String> ofTest = Cells.of(rows.get(entry), types);
        return table.format.columns.stream()
                .filter(i -> !Objects.equals(ofJob.get(i), ofTest.get(i)))
                .map(i -> "read " + table.names.get(i) + " as " + spelled(ofJob.get(i)) + ", not as "
                        + spelled(ofTest.get(i)))
                .findFirst()
                .orElse("");
    }

    private static String spelled(String value) {
        return value == null ? "NULL" : Cells.json(value);
    }

    private void fault(int entry, String text) {
        faults.putIfAbsent(-1, Case.fault(number, entry, -1, text));
    }

    void note(int entry, String text) {
        notes.add(Case.fault(number, entry, -1, text));
    }
}
