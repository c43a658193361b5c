package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.code.Traits;
import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.guard.ProgramGraph.Role;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the operator that gets each state. Flink goes by ids. Without a uid, an id follows from the operator's position and its
 * chain, which an edit or a rescale can shift. So operators of the Table API are found by what they compute, and those of the
 * DataStream API by their {@link Traits}.
 */
final class Pairing {
    private static final int MOST_COUNTED_STEPS = 1000;

    /** Why an operator gets a state. */
    enum Basis {
        /** Flink would give it the state too. */
        ID,
        /** A rule finds this operator for the state, and no other. */
        RULE,
        /** It is the most similar one. That needs a consent. */
        GUESS
    }

    /** State that no operator gets is not in here. */
    final Map<Held, Operator> takers = new HashMap<>();

    private final Map<Held, Basis> bases = new HashMap<>();
    private final ProgramGraph before;
    private final ProgramGraph now;
    private final List<Held> open;
    private final List<Operator> free;

    /** The graph before is null if none was saved. */
    Pairing(List<Held> held, ProgramGraph before, ProgramGraph now) {
        this.before = before;
        this.now = now;
        open = new ArrayList<>(held);
        free = new ArrayList<>(now.operators);
        pair(Basis.ID, (state, operator) -> state.id.equals(operator.uidHash));
        pair(Basis.ID, (state, operator) -> hasId(state, operator) && isIdEnough(state, operator));
        if (before == null) {
            return;
        }
        pair(Basis.RULE, (state, operator) -> isPlanned(state, operator) && meansSame(state, operator));
        pair(Basis.RULE, (state, operator) -> isPlanned(state, operator) && doesSame(state.writer, operator));
        pairWithoutUids();
        pair(Basis.ID, (state, operator) -> hasId(state, operator) && isPositionCredible(state, operator));
        guess();
    }

    /** Null: no operator gets the state. */
    Basis basisOf(Held state) {
        return bases.get(state);
    }

    /** Whether a state of the DataStream API goes to an operator with another id. */
    boolean hasMoved(Held state) {
        Operator taker = takers.get(state);
        boolean isFoundByUs = taker != null && bases.get(state) != Basis.ID;
        return isFoundByUs && lacksUid(state, taker) && !hasId(state, taker);
    }

    private static boolean isIdEnough(Held state, Operator operator) {
        return isPlanned(state, operator) ? meansSame(state, operator) : !lacksUid(state, operator);
    }

    /** Another uid is the owner's way to drop state. One that is gone is not: a rollback takes back added uids. */
    private static boolean lacksUid(Held state, Operator operator) {
        boolean isOfDataStream = state.writer != null && !isPlanned(state, operator);
        return isOfDataStream && !(state.writer.named && operator.named);
    }

    private void pairWithoutUids() {
        BiPredicate<Operator, Operator> sameName = (old, operator) -> old.name().equals(operator.name());
        BiPredicate<Operator, Operator> same = byTraits(Traits::isSame).or(Pairing::isSameSource);
        BiPredicate<Operator, Operator> sameButForSteps = byTraits(Traits::isSameButForSteps);
        prove(same.and(sameName));
        if (isSameGraph()) {
            prove((old, operator) -> before.operators.indexOf(old) == now.operators.indexOf(operator));
        }
        prove(sameButForSteps.and(sameName));
        prove(same);
        prove(sameButForSteps);
    }

    private void prove(BiPredicate<Operator, Operator> rule) {
        pair(Basis.RULE, (state, operator) -> lacksUid(state, operator) && rule.test(state.writer, operator));
    }

    private static BiPredicate<Operator, Operator> byTraits(BiPredicate<Traits, Traits> rule) {
        return (old, operator) ->
                old.traits != null && old.role != Role.SOURCE && rule.test(old.traits, operator.traits);
    }

    private static boolean isSameSource(Operator old, Operator operator) {
        if (old.role != Role.SOURCE || !old.kind.equals(operator.kind)) {
            return false;
        }
        return old.origin.isEmpty() ? hasSameCode(old, operator) : old.origin.equals(operator.origin);
    }

    private static boolean hasSameCode(Operator old, Operator operator) {
        return old.traits != null && old.traits.code.equals(operator.traits.code);
    }

    /** Whether the same main() has built the same operators in the same order. Only their chains can differ then. */
    private boolean isSameGraph() {
        int count = now.operators.size();
        return before.program.equals(now.program)
                && before.operators.size() == count
                && IntStream.range(0, count)
                        .allMatch(i -> before.operators.get(i).looksLike(now.operators.get(i)));
    }

    /** An edit can push another operator into a position. The one that had it is then more similar. */
    private boolean isPositionCredible(Held state, Operator operator) {
        if (isPlanned(state, operator)) {
            return state.writer.kind.equals(operator.kind);
        }
        int own = similarity(state, operator);
        return before.isSameProgram(now) || free.stream().allMatch(other -> similarity(state, other) <= own);
    }

    /** The most similar pairs come first, and equal ones in the order of the programs: a check and a start must agree. */
    private void guess() {
        open.sort(Comparator.comparing(state -> before.operators.indexOf(state.writer)));
        List<Map.Entry<Held, Operator>> candidates = new ArrayList<>();
        Map<Map.Entry<Held, Operator>, Integer> scores = new HashMap<>();
        for (Held state : open) {
            for (Operator operator : free) {
                int score = similarity(state, operator);
                if (score > 0) {
                    candidates.add(Map.entry(state, operator));
                    scores.put(Map.entry(state, operator), score);
                }
            }
        }
        candidates.sort(Comparator.comparing(scores::get, Comparator.reverseOrder()));
        for (Map.Entry<Held, Operator> candidate : candidates) {
            if (open.contains(candidate.getKey()) && free.contains(candidate.getValue())) {
                give(candidate.getKey(), candidate.getValue(), Basis.GUESS);
            }
        }
    }

    /** Each sign outweighs all later ones. 0: the operator is no candidate for the state. */
    private int similarity(Held state, Operator operator) {
        Operator old = state.writer;
        if (!lacksUid(state, operator) || !hasSameSortOfState(old, operator)) {
            return 0;
        }
        boolean sameCode = hasSameCode(old, operator);
        boolean sameName = old.name().equals(operator.name());
        boolean sameKind = old.kind.equals(operator.kind);
        if (!sameCode && !sameName && !sameKind) {
            return 0;
        }
        boolean sameFeeders = old.traits != null && old.traits.feeders.equals(operator.traits.feeders);
        boolean sameTurn = old.looksLike(operator) && turnOf(old, before) == turnOf(operator, now);
        boolean sameSteps = old.traits != null && old.traits.steps.equals(operator.traits.steps);
        int commonSteps = old.traits == null ? 0 : old.traits.countCommonSteps(operator.traits);
        int score = 0;
        for (boolean sign :
                List.of(sameName, sameCode, sameKind, sameFeeders, old.layout.equals(operator.layout), sameSteps)) {
            score = 2 * score + (sign ? 1 : 0);
        }
        score = (MOST_COUNTED_STEPS + 1) * score + Math.min(commonSteps, MOST_COUNTED_STEPS);
        return 2 * score + (sameTurn ? 1 : 0);
    }

    private static boolean hasSameSortOfState(Operator old, Operator operator) {
        return old.role == operator.role && old.layout.isEmpty() == operator.layout.isEmpty();
    }

    /** How many operators that look like it come before it. */
    private static long turnOf(Operator operator, ProgramGraph graph) {
        return graph.operators.stream()
                .takeWhile(other -> other != operator)
                .filter(operator::looksLike)
                .count();
    }

    /** Pairs each state that fits one operator only, if no other state fits that. */
    private void pair(Basis basis, BiPredicate<Held, Operator> fits) {
        Map<Held, Operator> found = new HashMap<>();
        for (Held state : open) {
            List<Operator> fitting =
                    free.stream().filter(operator -> fits.test(state, operator)).collect(Collectors.toList());
            if (fitting.size() == 1
                    && open.stream().noneMatch(other -> other != state && fits.test(other, fitting.get(0)))) {
                found.put(state, fitting.get(0));
            }
        }
        found.forEach((state, operator) -> give(state, operator, basis));
    }

    private void give(Held state, Operator operator, Basis basis) {
        takers.put(state, operator);
        bases.put(state, basis);
        open.remove(state);
        free.remove(operator);
    }

    private static boolean hasId(Held state, Operator operator) {
        return state.id.equals(operator.id);
    }

    /** Whether the saved graph can tell, and the planner made one of the two. */
    static boolean isPlanned(Held state, Operator operator) {
        return state.writer != null && (state.writer.table || operator.table);
    }

    private static boolean meansSame(Held state, Operator operator) {
        return state.writer.lineage.equals(operator.lineage) && state.writer.table == operator.table;
    }

    private static boolean doesSame(Operator old, Operator operator) {
        if (!old.kind.equals(operator.kind) || old.table != operator.table) {
            return false;
        }
        return old.role == Role.SOURCE ? readsSame(old, operator) : old.work.equals(operator.work);
    }

    /** A position stays right if other columns are read. Without an origin, the name of the table stands for it. */
    static boolean readsSame(Operator old, Operator source) {
        boolean known = !old.origin.isEmpty() && !source.origin.isEmpty();
        return known ? old.origin.equals(source.origin) : old.label.equals(source.label);
    }
}
