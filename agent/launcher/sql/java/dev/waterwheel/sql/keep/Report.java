package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.plan.Doubt;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.SqlWords;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.Statement;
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
public final class Report {
    private static final int MOST_NAMED = 4;

    private final Session session;

    /** Both null: the state was not compared. */
    final Verdict verdict;

    private final Matching matching;

    /** See {@link Verdict#lacks}. */
    final Map<String, String> lacking;

    /** The names of a statement's sources and operators with keys, by where their state comes from. */
    static final class Holders {
        final Set<String> kept = new LinkedHashSet<>();
        final Set<String> shared = new LinkedHashSet<>();
        final Set<String> empty = new LinkedHashSet<>();
    }

    public Report(Session session, Verdict verdict) {
        this.session = session;
        this.verdict = verdict;
        matching = verdict == null ? null : verdict.matching;
        lacking = verdict == null ? Map.of() : verdict.lacks();
    }

    /** The answer of the launcher's State, with a line for each statement. */
    public Map<String, Object> answer(Snapshot snapshot, List<String> asked) {
        List<String> lines = new ArrayList<>(asked);
        session.changes.skipped.forEach(statement -> lines.add("line " + statement.line
                + (statement.does("insert")
                        ? ": an earlier start has created its table, which keeps its options"
                        : ": ran at an earlier start, and is not repeated")));
        session.changes.pending.forEach(statement -> lines.add(
                "line " + statement.line + ": changes a lasting catalog at the start; a rollback does not undo that"));
        Map<String, Object> answer = new HashMap<>();
        if (session.changes.unplannable()) {
            lines.add(
                    "not known: the job reads a table that the start creates or changes, so its state is compared only then");
        } else if (snapshot.unreadable.isEmpty()) {
            answer.put("verdict", toData(List.copyOf(lines)));
            Report taken = new Report(session, verdict.taken());
            taken.tables()
                    .forEach(table -> lines.add(statements(table) + ": " + taken.verdict(table, snapshot)
                            + replayable(table).replaceFirst("^.", "; $0")));
        }
        List<Map<String, Object>> lost = new ArrayList<>();
        reasons().forEach((name, bytes) -> lost.add(Map.of("name", name, "bytes", bytes)));
        answer.putAll(Map.of("lost", lost, "statements", lines, "unknown", snapshot.unreadable));
        if (!lost.isEmpty()) {
            answer.put(
                    "change",
                    Map.of(
                            "id",
                            verdict.id,
                            "empty",
                            emptied(),
                            "keep",
                            verdict.keepable,
                            "accepted",
                            verdict.accepted));
        }
        if (verdict != null && verdict.replay != null) {
            answer.put(
                    "fromNowOn",
                    verdict.taken().matching.after.partial.stream()
                            .filter(matching.after.inserts::containsKey)
                            .map(table -> insertsOf(table).table)
                            .collect(Collectors.toList()));
            answer.put("replay", replay(lines));
        }
        return answer;
    }

    /** Returns what the agent reads as a StateVerdict. Takes what else a check has found. */
    private Map<String, Object> toData(List<String> notes) {
        Report taken = new Report(session, verdict.taken());
        List<StatementVerdict> parts = taken.tables().stream()
                .map(table -> new StatementVerdict(taken, table, replayable(table)))
                .collect(Collectors.toList());
        Map<String, Object> data = new HashMap<>(Map.of("parts", parts, "notes", notes));
        boolean mayReplay = verdict.accepted.isEmpty() || verdict.accepted.equals(Consent.REPLAY);
        if (mayReplay && verdict.replay != null && verdict.replay.isPossible()) {
            data.put("replayNotes", ReplayNotes.all(verdict.replay));
        }
        return data;
    }

    /** Adds its notes to the lines. */
    private Map<String, Object> replay(List<String> lines) {
        Replay replay = verdict.replay;
        boolean accepted = verdict.accepted.equals(Consent.REPLAY);
        List<String> notes = new ArrayList<>();
        if (replay.isPossible()) {
            if (accepted || verdict.accepted.isEmpty()) {
                ReplayNotes.course(replay)
                        .forEach(note -> lines.add((accepted ? "the replay: " : "in a replay: ") + note));
            }
            notes.addAll(ReplayNotes.all(replay));
        }
        return Map.of(
                "offered",
                verdict.ways().contains(Consent.REPLAY),
                "accepted",
                accepted,
                "loses",
                replay.losing(),
                "notes",
                notes,
                "obstacle",
                replay.obstacle());
    }

    /** What a start that is refused says of a replay that is not exact. */
    private String inexactReplay() {
        Replay replay = verdict.replay;
        if (replay == null || verdict.ways().contains(Consent.REPLAY)) {
            return "";
        }
        return ". "
                + (replay.isPossible()
                        ? "With state: replay these lose history: " + replay.losing() + ". "
                                + String.join(". ", ReplayNotes.losses(replay))
                        : replay.obstacle());
    }

    /** What a start says that the verdict refuses. The agent reads the end of it, and the data that it has suppressed. */
    public StatementException refusal() {
        Plan.Inserts first = tables().stream()
                .filter(table -> !losses(table).isEmpty() || !doubts(table).isEmpty())
                .findFirst()
                .map(matching.after.inserts::get)
                .orElse(null);
        Statement at = session.script.stream()
                .filter(statement -> first == null || first.lines.contains(statement.line))
                .findFirst()
                .orElseThrow();
        StatementException refusal = at.refuse("the SQL cannot take all state of the job: "
                + String.join("; ", reasons().keySet()) + inexactReplay()
                + ". With state: empty these start empty: " + String.join("; ", emptied())
                + " [change " + verdict.id + "; ways: " + String.join(", ", verdict.ways()) + "]");
        Exception data =
                new Exception("the verdict: " + PlanStore.JSON.valueToTree(Map.of("verdict", toData(List.of()))));
        data.setStackTrace(new StackTraceElement[0]);
        refusal.addSuppressed(data);
        return refusal;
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
            matching.losses.forEach(
                    loss -> reasons.merge(statements(loss.table) + ": " + loss.what, loss.bytes, Long::sum));
            tables().forEach(table ->
                    doubts(table).forEach(doubt -> reasons.put(statements(table) + ": " + doubt, 0L)));
        }
        return reasons;
    }

    Set<String> losses(String table) {
        return matching.losses.stream()
                .filter(loss -> loss.table.equals(table))
                .map(loss -> loss.what)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Leaves out what follows from another reason. */
    List<Doubt> findToldDoubts(String table) {
        List<Doubt> told = verdict.doubts.stream()
                .filter(doubt -> doubt.tables.contains(table))
                .collect(Collectors.toList());
        int first = told.stream().mapToInt(doubt -> doubt.rank).min().orElse(0);
        told.removeIf(doubt -> doubt.rank != first);
        if (first == Doubt.LAST) {
            String reason = told.get(0).reason;
            told.removeIf(
                    doubt -> !doubt.reason.equals(reason) || !losses(table).isEmpty());
        }
        return told;
    }

    /** Each reason once. */
    List<String> doubts(String table) {
        Map<String, Set<String>> subjects = new LinkedHashMap<>();
        findToldDoubts(table)
                .forEach(doubt -> subjects.computeIfAbsent(doubt.reason, reason -> new LinkedHashSet<>())
                        .add(doubt.subject));
        return subjects.entrySet().stream()
                .map(reason -> listed(reason.getValue()) + (reason.getKey().isEmpty() ? "" : ", " + reason.getKey()))
                .collect(Collectors.toList());
    }

    private static String listed(Set<String> texts) {
        String named = texts.stream().limit(MOST_NAMED).collect(Collectors.joining(", and "));
        return named + (texts.size() > MOST_NAMED ? ", and " + (texts.size() - MOST_NAMED) + " more" : "");
    }

    /** The operators that have state now, and none if the owner lets them start empty. */
    private List<String> emptied() {
        Map<String, Set<String>> labels = new LinkedHashMap<>();
        for (Plan.Operator now : verdict.emptied) {
            now.feeds
                    .keySet()
                    .forEach(table -> labels.computeIfAbsent(table, t -> new LinkedHashSet<>())
                            .add(SqlWords.of(now.label)));
        }
        for (Matching.Loss loss : matching.losses) {
            labels.computeIfAbsent(loss.table, t -> new LinkedHashSet<>())
                    .add(loss.operator == null ? "the operators without a plan" : SqlWords.of(loss.operator.label));
        }
        if (labels.isEmpty()) { // they are new
            verdict.doubts.forEach(doubt -> doubt.tables.forEach(table ->
                    labels.computeIfAbsent(table, t -> new LinkedHashSet<>()).add(doubt.label)));
        }
        List<String> names = new ArrayList<>();
        labels.forEach((table, all) -> all.forEach(label -> names.add(label + " (" + linesOf(table) + ")")));
        return names;
    }

    Plan.Inserts insertsOf(String table) {
        return matching.after.inserts.getOrDefault(table, matching.before.inserts.get(table));
    }

    private String linesOf(String table) {
        Plan.Inserts inserts = insertsOf(table);
        if (inserts == null) {
            return "an unknown statement";
        }
        String lines = inserts.lines.stream().map(String::valueOf).collect(Collectors.joining(", "));
        return (matching.after.inserts.containsKey(table) ? "" : "former ")
                + (inserts.lines.size() == 1 ? "line " : "lines ")
                + lines;
    }

    private String statements(String table) {
        return linesOf(table) + (insertsOf(table) == null ? "" : ", INSERT INTO " + insertsOf(table).table);
    }

    private String verdict(String table, Snapshot snapshot) {
        List<String> reasons = new ArrayList<>(doubts(table));
        reasons.addAll(losses(table));
        if (isReplayed(table)) {
            return "starts empty and reads its sources again, as spec.stateChange says";
        }
        boolean emptying = isEmptied(table);
        if (reasons.isEmpty() && !emptying) {
            return withState(table, snapshot) + notKnown(table);
        }
        if (verdict.accepted.equals(Consent.KEEP) && matching.after.inserts.containsKey(table)) {
            return "continues at your risk: " + String.join("; ", reasons);
        }
        if (emptying) {
            reasons.add("these start empty: " + String.join(", ", findEmptied(table)));
        }
        return (losses(table).isEmpty() && !emptying ? "cannot keep its state: " : "state would be lost: ")
                + String.join("; ", reasons);
    }

    boolean isReplayed(String table) {
        return verdict.accepted.equals(Consent.REPLAY) && verdict.replay.tables.contains(table);
    }

    /** Whether the spec lets operators of a table start empty. */
    boolean isEmptied(String table) {
        return List.of(Consent.EMPTY, Consent.ALLOW_LOSS).contains(verdict.accepted)
                && !findEmptied(table).isEmpty();
    }

    /** Returns the names of a table's operators that give up their state with {@link Consent#EMPTY}. */
    Set<String> findEmptied(String table) {
        return verdict.emptied.stream()
                .filter(now -> now.feeds.containsKey(table))
                .map(now -> SqlWords.of(now.label))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** What a replay does to a table, as a clause; empty: nothing. */
    private String replayable(String table) {
        Replay replay = verdict.replay;
        if (replay == null || !matching.after.inserts.containsKey(table)) {
            return "";
        } else if (verdict.accepted.equals(Consent.REPLAY) && replay.tables.contains(table)) {
            return "the replay " + replay.proofOf(table);
        } else if (replay.tables.contains(table) || verdict.partial().contains(table)) {
            return "a replay " + replay.proofOf(table);
        }
        boolean isSpared = verdict.refuses()
                && replay.isPossible()
                && verdict.refusedTables().contains(table);
        return isSpared ? "it keeps its state if the changed statements are replayed" : "";
    }

    /** Which of two things it means that a statement keeps its state. */
    private String meaning(String table, boolean keeps) {
        String lacks = lacking.containsKey(table) ? "; it was replayed without " + lacking.get(table) : "";
        if (!verdict.partial().contains(table)) {
            return keeps && lacks.isEmpty() ? ", as if the new SQL had always run" : lacks;
        }
        return lacks + "; from now on: " + listed(findChangesFromNowOn(table)) + "; " + describeEarlierRows(table);
    }

    Set<String> findChangesFromNowOn(String table) {
        return verdict.differences.fromNowOn.getOrDefault(table, Set.of("an earlier edit"));
    }

    String describeEarlierRows(String table) {
        boolean changing = matching.after.steps.stream()
                .anyMatch(step -> step.sink && step.tables.contains(table) && step.flow.readsChanges());
        return changing
                ? "a row that does not change again stays as it was written, or is missing"
                : "earlier rows stay as they were written";
    }

    Holders findHolders(String table, Snapshot snapshot) {
        Holders holders = new Holders();
        for (Plan.Operator now : matching.after.operators) {
            Plan.Operator old = matching.predecessors.get(now);
            if (!now.feeds.containsKey(table) || !now.stateful || now.sink) {
                continue;
            }
            (old == null || !snapshot.operators.containsKey(old.id)
                            ? holders.empty
                            : old.feeds.containsKey(table) ? holders.kept : holders.shared)
                    .add(SqlWords.of(now.label));
        }
        return holders;
    }

    private String withState(String table, Snapshot snapshot) {
        Holders holders = findHolders(table, snapshot);
        String verdict = holders.kept.isEmpty()
                ? "starts empty"
                : "keeps its state" + meaning(table, true)
                        + (holders.empty.isEmpty() ? "" : "; starts empty: " + String.join(", ", holders.empty));
        if (!holders.shared.isEmpty()) {
            verdict += "; continues from the state of other statements: " + String.join(", ", holders.shared);
        }
        return verdict
                + (holders.kept.isEmpty() ? meaning(table, false) : "")
                + (matching.after.inserts.get(table).standIn ? "; its sink is checked at the start" : "");
    }

    /** Each begins with "whether". */
    Set<String> findOpenQuestions(String table) {
        Set<String> questions = new TreeSet<>(verdict.differences.notKnown.getOrDefault(table, Set.of()));
        verdict.premises.unproven.forEach((source, key) -> {
            if (source.tables.contains(table)) {
                questions.add("whether " + source.label + " reads the same data with its new '" + key + "'");
            }
        });
        return questions;
    }

    private String notKnown(String table) {
        Set<String> questions = findOpenQuestions(table);
        return questions.isEmpty() ? "" : "; not known: " + String.join(", ", questions);
    }
}
