package dev.waterwheel.launcher;

import dev.waterwheel.launcher.ProgramGraph.Operator;
import dev.waterwheel.launcher.ProgramGraph.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/**
 * Finds the operator that gets each state. Flink goes by ids. The Table API has no uid(), so the id of its operators is their
 * position, which any edit can shift: those are found by what they compute.
 */
final class Pairing {
    private final List<Held> open;
    private final List<Operator> free;
    private final Map<Held, Operator> pairs = new HashMap<>();

    private Pairing(List<Held> held, ProgramGraph now) {
        open = new ArrayList<>(held);
        free = new ArrayList<>(now.operators);
    }

    /** State that no operator gets is not in the result. */
    static Map<Held, Operator> of(List<Held> held, ProgramGraph now) {
        Pairing pairing = new Pairing(held, now);
        pairing.pair((state, operator) -> state.id.equals(operator.uidHash));
        pairing.pair((state, operator) ->
                hasId(state, operator) && (!isPlanned(state, operator) || meansSame(state, operator)));
        pairing.pair((state, operator) -> isPlanned(state, operator) && meansSame(state, operator));
        pairing.pair((state, operator) -> isPlanned(state, operator) && doesSame(state.writer, operator));
        pairing.pair((state, operator) -> hasId(state, operator) && state.writer.kind.equals(operator.kind));
        return pairing.pairs;
    }

    /** Pairs each state that fits one operator only, if no other state fits that. */
    private void pair(BiPredicate<Held, Operator> fits) {
        for (Held state : new ArrayList<>(open)) {
            List<Operator> takers =
                    free.stream().filter(operator -> fits.test(state, operator)).collect(Collectors.toList());
            if (takers.size() == 1
                    && open.stream()
                                    .filter(other -> fits.test(other, takers.get(0)))
                                    .count()
                            == 1) {
                pairs.put(state, takers.get(0));
                open.remove(state);
                free.remove(takers.get(0));
            }
        }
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
