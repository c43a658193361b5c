package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Says what a start does to the state of each statement, and to lasting catalogs. */
final class Report {
    private final Session session;

    /** Null: the state was not compared. */
    private final Matching matching;

    Report(Session session, Matching matching) {
        this.session = session;
        this.matching = matching;
    }

    /** The answer of the launcher's State, with a line for each statement. */
    Map<String, Object> answer(Snapshot snapshot) {
        List<String> lines = new ArrayList<>();
        session.changes.skipped.forEach(statement -> lines.add("line " + statement.line
                + (statement.does("insert") ? ": an earlier start has created its table, which keeps its options" : ": ran at an earlier start, and is not repeated")));
        session.changes.pending.forEach(statement -> lines.add("line " + statement.line + ": changes a lasting catalog at the start; a rollback does not undo that"));
        if (session.changes.unplannable()) {
            lines.add("not checked: the job reads a table that the start creates or changes, so its state is compared only then");
        } else if (snapshot.unreadable.isEmpty()) {
            Set<String> tables = new LinkedHashSet<>(matching.after.inserts.keySet());
            matching.losses.forEach(loss -> tables.add(loss.table));
            tables.forEach(table -> lines.add(statements(table) + ": " + verdict(table, snapshot)));
        }
        List<Map<String, Object>> lost = new ArrayList<>();
        lost().forEach((name, bytes) -> lost.add(Map.of("name", name, "bytes", bytes)));
        return Map.of("lost", lost, "statements", lines, "unknown", snapshot.unreadable);
    }

    List<String> losses() {
        return new ArrayList<>(lost().keySet());
    }

    /** The bytes of each loss. */
    private Map<String, Long> lost() {
        Map<String, Long> lost = new TreeMap<>();
        if (matching != null) {
            matching.losses.forEach(loss -> lost.merge(statements(loss.table) + ": " + loss.what, loss.bytes, Long::sum));
        }
        return lost;
    }

    private String statements(String table) {
        Plan.Inserts inserts = matching.after.inserts.getOrDefault(table, matching.before.inserts.get(table));
        if (inserts == null) {
            return "an unknown statement";
        }
        String lines = inserts.lines.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return (matching.after.inserts.containsKey(table) ? "" : "former ") + (inserts.lines.size() == 1 ? "line " : "lines ") + lines + ", INSERT INTO " + inserts.table;
    }

    private String verdict(String table, Snapshot snapshot) {
        Set<String> lost = matching.losses.stream().filter(loss -> loss.table.equals(table)).map(loss -> loss.what).collect(Collectors.toCollection(TreeSet::new));
        if (!lost.isEmpty()) {
            return "state would be lost: " + String.join("; ", lost);
        }
        Set<String> kept = new LinkedHashSet<>();
        Set<String> shared = new LinkedHashSet<>();
        Set<String> empty = new LinkedHashSet<>();
        for (Plan.Operator now : matching.after.operators) {
            Plan.Operator old = matching.predecessors.get(now);
            if (!now.feeds.containsKey(table) || !now.stateful || now.sink) {
                continue;
            }
            (old == null || !snapshot.operators.containsKey(old.id) ? empty : old.feeds.containsKey(table) ? kept : shared).add(now.label);
        }
        String verdict = kept.isEmpty() ? "starts empty" : "keeps its state" + (empty.isEmpty() ? "" : "; starts empty: " + String.join(", ", empty));
        if (!shared.isEmpty()) {
            verdict += "; continues from the state of other statements: " + String.join(", ", shared);
        }
        return verdict + (matching.after.inserts.get(table).standIn ? "; its sink is checked at the start" : "");
    }
}
