package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.guard.ProgramGraph.Operator;
import dev.waterwheel.launcher.state.StateNames;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.runtime.checkpoint.OperatorState;

/**
 * Finds the states that a job restored and that its program seems not to read. Flink does not tell: it carries such
 * state into each later snapshot, and a function may declare a state at any time.
 */
public final class IdleStates {
    private static final int MOST_NAMES = 5;

    private IdleStates() {}

    /** It is final if no operator has a state that a later checkpoint could make suspect. */
    public static Map<String, Object> answer(String checkpoint) throws IOException {
        ProgramGraph graph = GraphStore.read(checkpoint);
        List<Map<String, Object>> unread = new ArrayList<>();
        if (graph == null
                || graph.operators.stream()
                        .allMatch(operator -> unnamed(operator).isEmpty())) {
            return Map.of("operators", unread, "final", true);
        }
        for (OperatorState state :
                State.read(checkpoint, IdleStates.class.getClassLoader()).getOperatorStates()) {
            Operator operator = graph.operator(state.getOperatorID().toHexString());
            if (operator == null || unnamed(operator).isEmpty()) {
                continue;
            }
            Set<String> added = StateNames.of(state);
            added.removeAll(operator.inherited);
            // A name that no program showed is suspect only when another state has appeared beside it.
            Set<String> suspect =
                    operator.abandoned.isEmpty() && !added.isEmpty() ? unnamed(operator) : operator.abandoned;
            if (!suspect.isEmpty()) {
                unread.add(Map.of(
                        "name",
                        operator.label,
                        "states",
                        list(suspect),
                        "added",
                        list(added),
                        "abandoned",
                        !operator.abandoned.isEmpty()));
            }
        }
        return Map.of("operators", unread, "final", false);
    }

    /** Notes in the operators of a starting program which states they restore. */
    static void inherit(Map<Held, Operator> restored, boolean sameProgram) {
        restored.forEach((state, operator) -> {
            if (sameProgram && state.writer != null) {
                operator.inherited = state.writer.inherited;
                operator.abandoned = state.writer.abandoned;
            } else if (!operator.words.isEmpty() && state.headers.unknown.isEmpty()) {
                operator.inherited = StateRules.stateNames(state.headers);
                operator.abandoned = abandoned(state, operator);
            }
        });
    }

    /** The states that the code of an operator named once, and names no more. */
    static Set<String> abandoned(Held state, Operator operator) {
        Set<String> names = StateRules.stateNames(state.headers);
        if (state.writer == null || operator.words.isEmpty()) {
            return Set.of();
        }
        names.removeIf(name -> Words.has(operator.words, name));
        names.removeIf(name -> !Words.has(state.writer.words, name));
        return names;
    }

    private static Set<String> unnamed(Operator operator) {
        Set<String> names = new TreeSet<>(operator.inherited);
        names.removeIf(name -> Words.has(operator.words, name));
        return names;
    }

    static String list(Set<String> states) {
        String shown = states.stream().limit(MOST_NAMES).map(Words::shown).collect(Collectors.joining(", "));
        return states.size() > MOST_NAMES ? shown + " and " + (states.size() - MOST_NAMES) + " more" : shown;
    }
}
