package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.guard.Verdict.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The verdict on one operator, as data: what has changed, what happens to its state, and the ways on. The agent reads its public
 * fields as a PartVerdict, so their names stay.
 */
public final class OperatorVerdict {
    public String name;
    public boolean removed;
    public String outcome = "New";
    public final List<String> changes = new ArrayList<>();
    public final List<String> effects = new ArrayList<>();
    public final List<Map<String, String>> ways = new ArrayList<>();

    private Kind kind = Kind.KEEPS;

    /** Takes an operator that gets no state. */
    OperatorVerdict(Operator operator) {
        name = operator.label;
    }

    /** The taker is null if no operator gets the state. */
    OperatorVerdict(Held state, Operator taker, Verdict verdict, boolean mayLackUid) {
        kind = verdict.kind;
        removed = taker == null;
        if (kind == Kind.KEEPS) {
            name = taker.label;
            outcome = "KeepsState";
        } else if (kind == Kind.NOT_KNOWN) {
            name = taker.label;
            outcome = "NotKnown";
            effects.addAll(verdict.clauses);
        } else if (removed) {
            name = state.writer == null ? state.label : state.writer.describe();
            outcome = "Refused";
            changes.add("the new program does not have it" + (mayLackUid ? ", or cannot find it without a uid" : ""));
            describeState(state);
        } else {
            name = taker.describe();
            outcome = "Refused";
            verdict.clauses.forEach(
                    clause -> changes.add(clause.replaceFirst("^which ", "it ").replaceFirst("^whose ", "its ")));
            describeState(state);
        }
    }

    private void describeState(Held state) {
        if (kind == Kind.DOUBTFUL) {
            effects.add("Flink can restore it, but it may give wrong results");
        } else if (kind == Kind.UNREADABLE) {
            effects.add("Flink cannot restore it");
        } else if (state.hasState) {
            effects.add("no operator reads it any more");
        }
    }

    /** Takes the way that the spec has chosen, which may be empty, the ways that are offered, and the state that it may get by a guess. */
    void describeWays(String accepted, List<String> offered, String guess) {
        if (!outcome.equals("Refused")) {
            return;
        }
        String kept = guess.isEmpty() ? "its state" : guess;
        boolean canKeep = kind == Kind.DOUBTFUL && offered.contains(Consent.KEEP);
        if (accepted.isEmpty()) {
            addWay(Consent.EMPTY, removed ? "you can drop its state" : "you can let it start empty");
            if (canKeep) {
                addWay(Consent.KEEP, "you can let it continue from " + kept + ", and results can be wrong");
            }
        } else if (canKeep && accepted.equals(Consent.KEEP)) {
            outcome = "NotKnown";
            effects.add("at your risk, it continues from " + kept);
        } else {
            outcome = "LosesState";
            effects.add("as the spec allows, " + (removed ? "its state is dropped" : "it starts empty"));
        }
    }

    private void addWay(String state, String effect) {
        ways.add(Map.of("state", state, "effect", effect));
    }
}
