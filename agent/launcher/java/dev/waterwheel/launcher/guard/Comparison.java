package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.guard.Verdict.Kind;
import dev.waterwheel.launcher.tool.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a program makes of all state of a snapshot, given what its owner allows. It reads and changes nothing. */
final class Comparison {
    private static final int ID_DIGITS = 12;

    /** It is no part of a verdict, whose reason counts for the id of a change. */
    private static final String WITHOUT_UID = ", or cannot find without a uid";

    private final ProgramGraph before;
    private final ProgramGraph now;
    private final Consent consent;
    private final Pairing pairing;
    private final Map<Held, Operator> takers;
    private final Map<Held, Verdict> verdicts = new LinkedHashMap<>();
    private final List<Held> refused = new ArrayList<>();

    /** The graph before is null if none was saved. */
    Comparison(ProgramGraph before, ProgramGraph now, List<Held> held, Consent consent) {
        this.before = before;
        this.now = now;
        this.consent = consent;
        pairing = new Pairing(held, before, now);
        takers = new HashMap<>(pairing.takers);
        for (Held state : held) {
            if (state.hasState || takers.containsKey(state)) {
                Verdict verdict = StateRules.judge(before, now, state, pairing);
                verdicts.put(state, verdict);
                if (verdict.refuses()) {
                    refused.add(state);
                }
            }
        }
        if (before != null && !before.isSameProgram(now)) {
            now.operators.stream()
                    .filter(this::joinsChangesLate)
                    .collect(Collectors.toList())
                    .forEach(this::refuseNew);
            refuseNeighbours();
        }
        refused.sort(Comparator.comparing(state -> state.label));
    }

    /** Such an operator would take away rows that it has never added. */
    private boolean joinsChangesLate(Operator operator) {
        boolean isNew = !takers.containsValue(operator)
                && before.operators.stream().noneMatch(old -> old.lineage.equals(operator.lineage));
        boolean getsChanges =
                operator.upstream.stream().anyMatch(input -> input.changesRows && takers.containsValue(input));
        return operator.holdsRows() && operator.stateful && isNew && getsChanges;
    }

    private void refuseNew(Operator operator) {
        Held lacking = new Held(operator);
        takers.put(lacking, operator);
        verdicts.put(
                lacking, new Verdict(Kind.DROPPED, "which is new, and may get changes of rows that it has not seen"));
        refused.add(lacking);
    }

    /** Operators that pass changing rows to each other agree only if all of them start empty, or none. */
    private void refuseNeighbours() {
        for (int next = 0; next < refused.size(); next++) {
            Operator emptied = takers.get(refused.get(next));
            takers.forEach((state, other) -> {
                if (emptied != null && state.hasState && !refused.contains(state) && passChanges(emptied, other)) {
                    verdicts.put(
                            state, new Verdict(Kind.DOUBTFUL, "which shares changing rows with a refused operator"));
                    refused.add(state);
                }
            });
        }
    }

    private static boolean passChanges(Operator one, Operator other) {
        return sendsChanges(one, other) || sendsChanges(other, one);
    }

    private static boolean sendsChanges(Operator from, Operator to) {
        return from.table && from.changesRows && to.holdsRows() && to.upstream.contains(from);
    }

    /**
     * Names the change by the states that are refused, and why. Neither the snapshot nor the jar counts: a check reads another
     * snapshot than the start, and a pipeline may build the jar again when the id is added to the manifest.
     */
    String id() {
        Set<String> facts = new TreeSet<>();
        for (Held state : refused) {
            // Without an edition, this is the id that earlier launchers have shown.
            Object from = state.writer == null ? state.id : identity(state.writer) + state.writer.edition;
            facts.add(Digest.of(from, identity(takers.get(state)), verdicts.get(state).reason));
        }
        Object was = before == null ? "" : List.of(before.flink, before.settings);
        return Digest.of(facts, was, now.flink, now.settings).substring(0, ID_DIGITS);
    }

    /** A rescale can shift the ids of operators without a uid. */
    private static String identity(Operator operator) {
        if (operator == null) {
            return "";
        }
        return operator.table
                ? operator.lineage
                : Digest.of(operator.label, operator.kind, operator.work, operator.layout);
    }

    /** The way that the owner has chosen for this change; empty: none, or there is no change. */
    String accepted() {
        if (refused.isEmpty()) {
            return "";
        }
        if (consent.id.equals(id()) && ways().contains(consent.state)) {
            return consent.state;
        }
        return refused.stream().allMatch(this::mayBeDropped) ? Consent.LOSS : "";
    }

    private boolean mayBeDropped(Held state) {
        // Flink would give such state to no operator.
        boolean isUnclaimed = verdicts.get(state).kind == Kind.DROPPED || pairing.hasMoved(state);
        return consent.allowsLoss && isUnclaimed;
    }

    private List<String> ways() {
        boolean keepable = refused.stream().anyMatch(this::isDoubtful)
                && refused.stream().allMatch(state -> isDoubtful(state) || mayBeDropped(state));
        return keepable ? List.of(Consent.EMPTY, Consent.KEEP) : List.of(Consent.EMPTY);
    }

    private boolean isDoubtful(Held state) {
        return verdicts.get(state).kind == Kind.DOUBTFUL;
    }

    /** Throws unless the program may start. */
    void refuseUnlessAccepted() {
        if (!refused.isEmpty() && accepted().isEmpty()) {
            String reasons = refused.stream().map(this::reason).collect(Collectors.joining("; "));
            throw new StateRefused(reasons, id(), ways()).withVerdict(toData());
        }
    }

    /** The states that a start restores, each with its operator. */
    Map<Held, Operator> restored() {
        Map<Held, Operator> restored = new HashMap<>(takers);
        boolean keep = accepted().equals(Consent.KEEP);
        refused.stream().filter(state -> !keep || !isDoubtful(state)).forEach(restored::remove);
        return restored;
    }

    /** The ids under which a start restores those states, by their ids in the snapshot. */
    Map<String, String> restoredIds() {
        Map<String, String> ids = new HashMap<>();
        restored().forEach((state, taker) -> ids.put(state.id, state.id.equals(taker.uidHash) ? state.id : taker.id));
        return ids;
    }

    /** The editions of the states that continue without a consent, by their new operators. */
    Map<Operator, String> continuedEditions() {
        Map<Operator, String> editions = new HashMap<>();
        takers.forEach((state, operator) -> {
            if (state.writer != null && !refused.contains(state)) {
                editions.put(operator, state.writer.edition);
            }
        });
        return editions;
    }

    /** The answer of a check. */
    Map<String, Object> answer() {
        List<Map<String, Object>> lost = new ArrayList<>();
        refused.forEach(state -> lost.add(Map.of("name", reason(state), "uid", "", "bytes", state.bytes)));
        Map<String, Object> answer = new LinkedHashMap<>(Map.of("lost", lost, "statements", lines(), "unknown", ""));
        answer.put("verdict", toData());
        if (!refused.isEmpty()) {
            List<String> names = refused.stream().map(this::label).collect(Collectors.toList());
            answer.put(
                    "change",
                    Map.of("id", id(), "empty", names, "keep", ways().contains(Consent.KEEP), "accepted", accepted()));
        }
        return answer;
    }

    /** A line for each operator that has or gets state, in the order of the program, and then those that are gone. */
    List<String> lines() {
        return listOperators(this::line, operator -> operator.label + ": starts empty");
    }

    private <T> List<T> listOperators(Function<Held, T> ofState, Function<Operator, T> ofNew) {
        Map<Operator, Held> given = new HashMap<>();
        takers.forEach((state, operator) -> given.put(operator, state));
        List<T> all = new ArrayList<>();
        for (Operator operator : now.operators) {
            if (given.containsKey(operator)) {
                all.add(ofState.apply(given.get(operator)));
            } else if (operator.stateful) {
                all.add(ofNew.apply(operator));
            }
        }
        refused.stream().filter(state -> !takers.containsKey(state)).forEach(state -> all.add(ofState.apply(state)));
        return all;
    }

    /** Returns what the agent reads as a StateVerdict. */
    Map<String, Object> toData() {
        String accepted = accepted();
        List<String> ways = ways();
        Function<Held, OperatorVerdict> ofState = state -> {
            OperatorVerdict part =
                    new OperatorVerdict(state, takers.get(state), verdicts.get(state), mayLackUid(state));
            part.describeWays(accepted, ways, describeGuess(state));
            return part;
        };
        return Map.of("parts", listOperators(ofState, OperatorVerdict::new));
    }

    /** Names the state that an operator gets only by its similarity; empty: it gets none in that way. */
    private String describeGuess(Held state) {
        return pairing.basisOf(state) == Pairing.Basis.GUESS ? "the state of the old " + state.writer.describe() : "";
    }

    private String line(Held state) {
        Verdict verdict = verdicts.get(state);
        if (!verdict.refuses()) {
            return label(state) + (verdict.kind == Kind.KEEPS ? ": keeps its state" : ": not known: " + verdict.reason);
        }
        String accepted = accepted();
        if (accepted.equals(Consent.KEEP) && isDoubtful(state)) {
            return reason(state) + ": not known: spec.stateChange keeps its state at your risk";
        }
        if (accepted.equals(Consent.EMPTY) && takers.containsKey(state)) {
            return reason(state) + ": starts empty, as spec.stateChange says";
        }
        return reason(state) + (state.id.isEmpty() ? ": starts empty" : ": state would be lost");
    }

    private String reason(Held state) {
        String reason = String.join(", and ", verdicts.get(state).clauses);
        String guess = describeGuess(state);
        if (!guess.isEmpty()) {
            return takers.get(state).describe() + ", " + reason + ". With keep it gets " + guess;
        }
        return label(state) + ", " + reason + (mayLackUid(state) ? WITHOUT_UID : "");
    }

    /** Whether a state has found no operator, while one without a uid has found no state. */
    private boolean mayLackUid(Held state) {
        if (takers.containsKey(state) || state.writer != null && state.writer.table) {
            return false;
        }
        boolean hadNone = state.writer != null && !state.writer.named;
        return now.operators.stream()
                .filter(operator -> operator.stateful && !operator.table && !takers.containsValue(operator))
                .anyMatch(operator -> hadNone || !operator.named);
    }

    private String label(Held state) {
        return takers.containsKey(state) ? takers.get(state).label : state.label;
    }
}
