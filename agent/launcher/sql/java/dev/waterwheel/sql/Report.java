package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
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

    /** Both null: the state was not compared. */
    private final Verdict verdict;
    private final Matching matching;

    Report(Session session, Verdict verdict) {
        this.session = session;
        this.verdict = verdict;
        matching = verdict == null ? null : verdict.matching;
    }

    /** The answer of the launcher's State, with a line for each statement. */
    Map<String, Object> answer(Snapshot snapshot, List<String> asked) {
        List<String> lines = new ArrayList<>(asked);
        session.changes.skipped.forEach(statement -> lines.add("line " + statement.line
                + (statement.does("insert") ? ": an earlier start has created its table, which keeps its options" : ": ran at an earlier start, and is not repeated")));
        session.changes.pending.forEach(statement -> lines.add("line " + statement.line + ": changes a lasting catalog at the start; a rollback does not undo that"));
        if (session.changes.unplannable()) {
            lines.add("not known: the job reads a table that the start creates or changes, so its state is compared only then");
        } else if (snapshot.unreadable.isEmpty()) {
            tables().forEach(table -> lines.add(statements(table) + ": " + verdict(table, snapshot)));
        }
        List<Map<String, Object>> lost = new ArrayList<>();
        reasons().forEach((name, bytes) -> lost.add(Map.of("name", name, "bytes", bytes)));
        Map<String, Object> answer = new HashMap<>(Map.of("lost", lost, "statements", lines, "unknown", snapshot.unreadable));
        if (!lost.isEmpty()) {
            answer.put("change", Map.of("id", verdict.id, "empty", emptied(), "keep", verdict.keepable, "accepted", verdict.accepted));
        }
        return answer;
    }

    /** What a start says that the verdict refuses. The agent reads the end of it. */
    StatementException refusal() {
        Plan.Inserts first = tables().stream().filter(table -> !losses(table).isEmpty() || !doubts(table).isEmpty())
                .findFirst().map(matching.after.inserts::get).orElse(null);
        Statement at = session.script.stream().filter(statement -> first == null || first.lines.contains(statement.line)).findFirst().orElseThrow();
        return at.refuse("the SQL cannot take all state of the job: " + String.join("; ", reasons().keySet())
                + ". With state: empty these start empty: " + String.join("; ", emptied())
                + " [change " + verdict.id + "; ways: " + Consent.EMPTY + (verdict.keepable ? ", " + Consent.KEEP : "") + "]");
    }

    private Set<String> tables() {
        Set<String> tables = new LinkedHashSet<>(matching.after.inserts.keySet());
        matching.losses.forEach(loss -> tables.add(loss.table));
        verdict.doubts.forEach(doubt -> tables.addAll(doubt.tables));
        return tables;
    }

    /** Each reason to refuse, with the bytes of the state that no operator takes. */
    private Map<String, Long> reasons() {
        Map<String, Long> reasons = new TreeMap<>();
        if (verdict != null) {
            matching.losses.forEach(loss -> reasons.merge(statements(loss.table) + ": " + loss.what, loss.bytes, Long::sum));
            tables().forEach(table -> doubts(table).forEach(doubt -> reasons.put(statements(table) + ": " + doubt, 0L)));
        }
        return reasons;
    }

    private Set<String> losses(String table) {
        return matching.losses.stream().filter(loss -> loss.table.equals(table)).map(loss -> loss.what).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Each reason once, with the first step that it concerns. What follows from another reason is left out. */
    private List<String> doubts(String table) {
        List<Doubt> all = verdict.doubts.stream().filter(doubt -> doubt.tables.contains(table)).collect(Collectors.toList());
        boolean hasCause = !losses(table).isEmpty() || all.stream().anyMatch(doubt -> doubt.kind != Doubt.Kind.NEIGHBOUR);
        Map<String, String> byReason = new LinkedHashMap<>();
        all.stream().filter(doubt -> doubt.kind != Doubt.Kind.NEIGHBOUR || !hasCause)
                .forEach(doubt -> byReason.putIfAbsent(doubt.kind == Doubt.Kind.NEIGHBOUR ? "" : doubt.reason, doubt.label + ", " + doubt.reason));
        return new ArrayList<>(byReason.values());
    }

    /** The operators that have state now, and none if the owner lets them start empty. */
    private List<String> emptied() {
        Map<String, Set<String>> labels = new LinkedHashMap<>();
        for (Plan.Operator now : verdict.emptied) {
            now.feeds.keySet().forEach(table -> labels.computeIfAbsent(table, t -> new LinkedHashSet<>()).add(now.label));
        }
        for (Matching.Loss loss : matching.losses) {
            labels.computeIfAbsent(loss.table, t -> new LinkedHashSet<>()).add(loss.operator == null ? "the operators without a plan" : loss.operator.label);
        }
        List<String> names = new ArrayList<>();
        labels.forEach((table, all) -> all.forEach(label -> names.add(label + " (" + linesOf(table) + ")")));
        return names;
    }

    private Plan.Inserts insertsOf(String table) {
        return matching.after.inserts.getOrDefault(table, matching.before.inserts.get(table));
    }

    private String linesOf(String table) {
        Plan.Inserts inserts = insertsOf(table);
        if (inserts == null) {
            return "an unknown statement";
        }
        String lines = inserts.lines.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return (matching.after.inserts.containsKey(table) ? "" : "former ") + (inserts.lines.size() == 1 ? "line " : "lines ") + lines;
    }

    private String statements(String table) {
        return linesOf(table) + (insertsOf(table) == null ? "" : ", INSERT INTO " + insertsOf(table).table);
    }

    private String verdict(String table, Snapshot snapshot) {
        List<String> reasons = new ArrayList<>(losses(table));
        reasons.addAll(doubts(table));
        Set<String> emptied = verdict.emptied.stream().filter(now -> now.feeds.containsKey(table)).map(now -> now.label)
                .collect(Collectors.toCollection(LinkedHashSet::new));
        boolean emptying = !verdict.accepted.isEmpty() && !verdict.accepted.equals(Consent.KEEP) && !emptied.isEmpty();
        if (reasons.isEmpty() && !emptying) {
            return withState(table, snapshot) + notKnown(table);
        }
        if (verdict.accepted.equals(Consent.KEEP) && matching.after.inserts.containsKey(table)) {
            return "continues at your risk: " + String.join("; ", reasons);
        }
        if (emptying) {
            reasons.add("these start empty: " + String.join(", ", emptied));
        }
        return (losses(table).isEmpty() && !emptying ? "cannot keep its state: " : "state would be lost: ") + String.join("; ", reasons);
    }

    private String withState(String table, Snapshot snapshot) {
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

    private String notKnown(String table) {
        Set<String> questions = new TreeSet<>();
        verdict.rules.notKnown.forEach((step, open) -> questions.addAll(matching.after.steps.get(step).tables.contains(table) ? open : Set.of()));
        return questions.isEmpty() ? "" : "; not known: " + String.join(", ", questions);
    }
}
