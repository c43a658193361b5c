package dev.waterwheel.sql.cases;

import dev.waterwheel.sql.detour.Cells;
import dev.waterwheel.sql.detour.HeldRows;
import dev.waterwheel.sql.detour.Output;
import dev.waterwheel.sql.planning.PlannedJob;
import dev.waterwheel.sql.script.Cause;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Collectors;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.LogicalType;

/** Runs one case of a test. Its files are numbered: first the tables that are read, then those that are written. */
final class Case {
    private final TestedScript script;
    private final SerialRun run;
    private final Values values;

    private final List<CaseFile> files = new ArrayList<>();

    /** The rows of all inputs; at last in the order in which they are read. */
    private final List<InputRow> order = new ArrayList<>();

    /** That is being worked on; null: none. */
    private InputRow current;

    private static final class InputRow {
        int file;
        int number;

        /** The latest event time of its file so far, so that a late row keeps its place. */
        long time = Long.MIN_VALUE;

        /** The row and the watermark after it, for each read of its table. */
        final Map<Integer, List<Object>> elements = new HashMap<>();
    }

    Case(TestedScript script, SerialRun run) {
        this.script = script;
        this.run = run;
        values = new Values(script.zone);
    }

    /** See outcome in internal/sqlcases. */
    Map<String, Object> answer(JsonNode contents) {
        for (FileTable table : script.detour.tables.values()) {
            CaseFile file = nextFile(contents, table.types);
            file.readInput(table);
            table.rows = file.rows;
        }
        List<Object> expected = new ArrayList<>();
        for (List<Output> inserts : script.written.values()) {
            List<LogicalType> types = inserts.get(0).types;
            CaseFile file = nextFile(contents, types);
            file.readRows();
            expected.add(file.rows.stream().map(row -> Cells.of(row, types)).collect(Collectors.toList()));
        }
        List<Object> faults = new ArrayList<>();
        files.forEach(file -> faults.addAll(file.faults.values()));
        if (!faults.isEmpty()) {
            return Map.of("faults", faults);
        }
        run.node = null;
        try {
            FixedClock.restartRandomNumbers(); // a watermark can use them too
            Map<Integer, List<Event>> events = eventsOfSources();
            List<List<List<String>>> results = results(events);
            noteLateRows(events, results);
            List<Object> notes = new ArrayList<>();
            files.forEach(file -> notes.addAll(file.notes));
            return Map.of("expected", expected, "results", results, "notes", notes);
        } catch (SerialRun.NeedsClock e) {
            String why = "waits for processing time, " + TestedScript.NEEDS_CLOCK;
            return Map.of(
                    "error",
                    TestedScript.refusal(script.outputAfter(run.node), why).getMessage());
        } catch (Exception | LinkageError e) {
            return Map.of("failure", failure(e));
        }
    }

    private Map<String, Object> failure(Throwable cause) {
        if (run.node == null) {
            return fault(current.file, current.number, -1, "the watermark fails: " + Cause.telling(cause));
        }
        String text = TestedScript.refusal(script.outputAfter(run.node), "fails: " + Cause.telling(cause))
                .getMessage();
        InputRow row = run.step >= 0 && run.step < order.size() ? order.get(run.step) : null;
        return row == null ? fault(-1, -1, -1, text) : fault(row.file, row.number, -1, text);
    }

    static Map<String, Object> fault(int file, int row, int column, String text) {
        return Map.of("file", file, "row", row, "column", column, "text", text);
    }

    private CaseFile nextFile(JsonNode contents, List<LogicalType> types) {
        CaseFile file = new CaseFile(files.size(), contents.get(files.size()), values, types);
        files.add(file);
        return file;
    }

    private List<List<List<String>>> results(Map<Integer, List<Event>> events) throws Exception {
        FixedClock.restartRandomNumbers();
        run.begin(events);
        List<List<List<String>>> results = new ArrayList<>();
        for (List<Output> inserts : script.written.values()) {
            results.add(finalTable(inserts));
        }
        return results;
    }

    /** Many queries take late rows like others. So a note needs a second run, in which no row is late, to give other tables. */
    private void noteLateRows(Map<Integer, List<Event>> events, List<List<List<String>>> results) {
        PlannedJob job = script.session.job();
        List<SortedSet<Integer>> stepsOfTables = new ArrayList<>();
        for (FileTable table : script.detour.tables.values()) {
            LateRows late = new LateRows(run, job.graph, job::ownerOf);
            table.scans.keySet().stream()
                    .filter(id -> job.graph.getStreamNode(id) != null)
                    .forEach(late::searchFrom);
            stepsOfTables.add(late.steps());
        }
        stepsOfTables.removeIf(SortedSet::isEmpty);
        if (stepsOfTables.isEmpty() || isSameWithoutWatermarks(events, results)) {
            return;
        }
        for (SortedSet<Integer> steps : stepsOfTables) {
            InputRow first = order.get(steps.first());
            CaseFile file = files.get(first.file);
            file.note(
                    first.number,
                    steps.size() + " of " + file.rows.size()
                            + (steps.size() == 1 ? " rows was late: this one." : " rows were late, first this one.")
                            + " Late rows change the result. If that is not intended, sort the file by event time");
        }
    }

    private boolean isSameWithoutWatermarks(Map<Integer, List<Event>> events, List<List<List<String>>> results) {
        Map<Integer, List<Event>> punctual = new HashMap<>();
        events.forEach((scan, all) -> punctual.put(
                scan,
                all.stream()
                        .filter(event -> event.element instanceof StreamRecord || event.step == SerialRun.END)
                        .collect(Collectors.toList())));
        try {
            return counted(results(punctual)).equals(counted(results));
        } catch (Exception e) { // on a row that the first run has dropped
            return false;
        }
    }

    private static List<Map<List<String>, Long>> counted(List<List<List<String>>> tables) {
        return tables.stream()
                .map(rows -> rows.stream().collect(Collectors.groupingBy(row -> row, Collectors.counting())))
                .collect(Collectors.toList());
    }

    /** Tables without event time come first. The others take turns by it; at equal times, by their names. */
    private Map<Integer, List<Event>> eventsOfSources() {
        Map<Integer, List<Event>> events = new HashMap<>();
        int file = 0;
        for (FileTable table : script.detour.tables.values()) {
            table.scans.keySet().forEach(id -> events.put(id, new ArrayList<>()));
            scan(table, file++);
        }
        order.sort(Comparator.comparingLong(row -> row.time));
        for (int step = 0; step < order.size(); step++) {
            for (Map.Entry<Integer, List<Object>> scan :
                    order.get(step).elements.entrySet()) {
                for (Object element : scan.getValue()) {
                    events.get(scan.getKey()).add(new Event(step, element));
                }
            }
        }
        events.values().forEach(scan -> scan.add(new Event(SerialRun.END, Watermark.MAX_WATERMARK)));
        return events;
    }

    private void scan(FileTable table, int file) {
        Map<Integer, FileSource.Watermarks> watermarks = new HashMap<>();
        long latest = Long.MIN_VALUE;
        for (int number = 0; number < table.rows.size(); number++) {
            RowData row = table.rows.get(number);
            current = new InputRow();
            current.file = file;
            current.number = files.get(file).origins.get(number);
            for (Map.Entry<Integer, FileSource> scan : table.scans.entrySet()) {
                RowData projected = scan.getValue().project(row);
                long watermark = watermarks
                        .computeIfAbsent(scan.getKey(), id -> new FileSource.Watermarks(scan.getValue()))
                        .after(projected);
                current.elements.put(scan.getKey(), List.of(new StreamRecord<>(projected), new Watermark(watermark)));
                latest = Math.max(latest, watermark); // stands in for an event time that is computed
            }
            if (table.time >= 0 && !row.isNullAt(table.time)) {
                latest = Math.max(latest, row.getTimestamp(table.time, 3).getMillisecond());
            }
            current.time = latest;
            order.add(current);
        }
    }

    /** Of two INSERTs that write one key, the one with the later input row wins; for the same row, the later one in the script. */
    private List<List<String>> finalTable(List<Output> inserts) throws Exception {
        List<Event> events = new ArrayList<>();
        for (Output insert : inserts) {
            events.addAll(run.eventsInto(script.operatorOf(insert)));
        }
        events.sort(Comparator.comparingInt(event -> event.step));
        HeldRows held = new HeldRows(inserts.get(0).key, Integer.MAX_VALUE, Long.MAX_VALUE);
        for (Event event : events) {
            if (event.element instanceof StreamRecord) {
                RowData row = (RowData) ((StreamRecord<?>) event.element).getValue();
                held.take(row.getRowKind(), Cells.of(row, inserts.get(0).types));
            }
        }
        return held.rows();
    }
}
