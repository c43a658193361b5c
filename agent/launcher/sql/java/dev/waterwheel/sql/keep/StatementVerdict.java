package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.plan.Doubt;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.SqlWords;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The verdict on the statements that write one table, as data: what has changed, what happens to their state, and the ways on. The
 * agent reads its public fields as a PartVerdict, so their names stay.
 */
public final class StatementVerdict {
    public String name = "";
    public List<Integer> lines = List.of();
    public final boolean removed;
    public String outcome;
    public String results = "";
    public final Set<String> changes = new LinkedHashSet<>();
    public final Set<String> effects = new LinkedHashSet<>();
    public final List<Map<String, String>> ways = new ArrayList<>();

    private final Report report;
    private final Verdict verdict;
    private final String table;

    /** Takes the report on the plan that runs, and what a replay does to the table, which is empty if it does nothing. */
    StatementVerdict(Report report, String table, String replay) {
        this.report = report;
        this.table = table;
        verdict = report.verdict;
        Plan.Inserts inserts = report.insertsOf(table);
        if (inserts != null) {
            name = inserts.table;
            lines = inserts.lines;
        }
        removed = !verdict.matching.after.inserts.containsKey(table);
        if (report.isReplayed(table)) {
            outcome = "Replays";
            effects.add(replay);
            return;
        }
        if (report.doubts(table).isEmpty() && report.losses(table).isEmpty() && !report.isEmptied(table)) {
            describeProven();
        } else {
            describeUnproven();
        }
        if (!replay.isEmpty()) {
            addWay(Consent.REPLAY, replay);
        }
        if (verdict.refuses()) {
            addConsents();
        }
    }

    private void describeProven() {
        Report.Holders holders = report.findHolders(table, verdict.matching.snapshot);
        boolean keeps = !holders.kept.isEmpty();
        Set<String> questions = report.findOpenQuestions(table);
        if (questions.isEmpty()) {
            outcome = keeps ? "KeepsState" : "New";
        } else {
            outcome = "NotKnown";
            questions.forEach(question -> effects.add(
                    (keeps ? "it keeps its state" : "it starts empty") + ", but it is not known " + question));
        }
        if (keeps && !holders.empty.isEmpty()) {
            effects.add(sayStartEmpty(holders.empty));
        }
        if (!holders.shared.isEmpty()) {
            effects.add("it continues from the state of other statements in " + String.join(", ", holders.shared));
        }
        if (report.lacking.containsKey(table)) {
            effects.add("it was replayed without " + report.lacking.get(table));
        }
        if (verdict.partial().contains(table)) {
            results = "FromNowOn";
            changes.addAll(report.findChangesFromNowOn(table));
            effects.add(report.describeEarlierRows(table));
        } else if (keeps && questions.isEmpty() && !report.lacking.containsKey(table)) {
            results = "AsIfAlways";
        }
        if (verdict.matching.after.inserts.get(table).standIn) {
            effects.add("its sink is checked at the start");
        }
    }

    private void describeUnproven() {
        for (Doubt doubt : report.findToldDoubts(table)) {
            (doubt.isOfTheSql() ? changes : effects).add(doubt.toClause());
        }
        effects.addAll(report.losses(table));
        if (effects.isEmpty() && !changes.isEmpty()) {
            effects.add("no rule proves that its state and its table stay right with this change");
        }
        if (verdict.refuses()) {
            outcome = "Refused";
        } else if (verdict.accepted.equals(Consent.KEEP) && !removed) {
            outcome = "NotKnown";
            effects.add("it continues at your risk, as spec.stateChange allows");
        } else {
            outcome = "LosesState";
            effects.add("as the spec allows, " + describeAllowedLoss());
        }
    }

    private void addConsents() {
        Set<String> emptied = findEmptied();
        if (!outcome.equals("Refused")) {
            if (!emptied.isEmpty()) {
                addWay(Consent.EMPTY, "if you let other statements start empty, " + sayStartEmpty(emptied) + " too");
            }
            return;
        }
        if (removed) {
            addWay(Consent.EMPTY, "you can drop its state");
            return;
        }
        addWay(
                Consent.EMPTY,
                emptied.isEmpty()
                        ? "you can let it continue (state: empty), and earlier rows stay as they were written"
                        : "you can let " + String.join(" and ", emptied) + " start empty");
        if (verdict.keepable) {
            addWay(Consent.KEEP, "you can keep its state anyway, and results can be wrong");
        }
    }

    private String describeAllowedLoss() {
        if (removed) {
            return "its state is dropped";
        }
        Set<String> emptied = findEmptied();
        return emptied.isEmpty() ? "it continues, and earlier rows stay as they were written" : sayStartEmpty(emptied);
    }

    /** Returns the names of what is left of the statement, and has no state if the owner chooses {@link Consent#EMPTY}. */
    private Set<String> findEmptied() {
        Set<String> emptied = report.findEmptied(table);
        verdict.matching.losses.stream()
                .filter(loss ->
                        !removed && loss.table.equals(table) && !verdict.matching.isRemoved(loss.operator, table))
                .forEach(loss -> emptied.add(SqlWords.of(loss.operator.label)));
        return emptied;
    }

    private static String sayStartEmpty(Set<String> names) {
        return String.join(" and ", names) + (names.size() == 1 ? " starts empty" : " start empty");
    }

    private void addWay(String state, String effect) {
        ways.add(Map.of("state", state, "effect", effect));
    }
}
