package dev.waterwheel.oracle;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells from the text of a script which rows can be updated or deleted. */
final class Changing {
    private static final String LOOKUP = "FOR SYSTEM_TIME AS OF";
    private static final Set<String> RETRACTING = Set.of("SELECT DISTINCT", "UNION", "ROW_NUMBER", "NOT EXISTS");
    private static final Set<String> AGGREGATES = Set.of("SUM", "MIN", "MAX", "COUNT", "AVG");

    private final Script script;

    Changing(Script script) {
        this.script = script;
    }

    /** Whether a condition in the WHERE or ON of a SELECT tests nothing but appended rows. */
    boolean testsAppendedRows(Select select, String keyword, Span condition) {
        List<Span> inputs = select.inputs();
        List<Span> tested = inputs.stream()
                .filter(input -> condition.tokens().stream().anyMatch(name -> isColumnOf(name, input)))
                .collect(Collectors.toList());
        boolean correlated = condition.tokens().stream()
                .anyMatch(name -> name.contains(".") && tested.stream().noneMatch(input -> isColumnOf(name, input)));
        if (correlated || condition.has("SELECT") || condition.has("SELECT DISTINCT")) {
            return false;
        } else if (select.span.has(LOOKUP)) {
            return inputs.stream().noneMatch(this::rowsOf);
        }
        // An outer join tests the rows of its padded side in ON, and those of its other side in WHERE. Else it tests
        // its result.
        boolean left = !select.clauses("LEFT JOIN").isEmpty();
        boolean right = !select.clauses("RIGHT JOIN").isEmpty();
        int side = left == keyword.equals("WHERE") ? 0 : inputs.size() - 1;
        return select.clauses("FULL JOIN").isEmpty()
                && (!left && !right || tested.equals(List.of(inputs.get(side))))
                && tested.stream().noneMatch(this::rowsOf);
    }

    boolean isLookedUpByAppendedRows(String table) {
        List<Select> users = Select.allIn(script.all).stream()
                .filter(select -> select.inputs().stream()
                        .anyMatch(input -> input.token(0).equals(table) && input.has(LOOKUP)))
                .collect(Collectors.toList());
        return !users.isEmpty()
                && users.stream().flatMap(select -> select.inputs().stream()).noneMatch(this::rowsOf);
    }

    boolean rowsOf(Span input) {
        return withDeclarations(input)
                .anyMatch(part ->
                        !Script.options(part).getOrDefault("input", "APPENDED").equals("APPENDED")
                                || part.tokens().stream().anyMatch(RETRACTING::contains)
                                || Select.allIn(part).stream().anyMatch(Changing::updatesItsResult));
    }

    private static boolean updatesItsResult(Select select) {
        Span values = select.clauses.get(0);
        boolean windowed =
                select.clauses("GROUP BY").stream().anyMatch(keys -> keys.has("window_end") || keys.has("TUMBLE"));
        boolean aggregates = !select.clauses("GROUP BY").isEmpty()
                || values.tokens().stream().anyMatch(AGGREGATES::contains) && !values.has("OVER");
        return aggregates && !windowed
                || select.clauses.stream().anyMatch(join -> join.token(0).endsWith(" JOIN") && !join.has(LOOKUP));
    }

    private boolean isColumnOf(String name, Span input) {
        if (name.contains(".")) {
            return name.startsWith(input.token(input.size() - 1) + ".");
        }
        return Script.isName(name)
                && withDeclarations(input).anyMatch(part -> Script.names(part).contains(name));
    }

    private Stream<Span> withDeclarations(Span input) {
        return Stream.concat(Stream.of(input), script.usedBy(input).stream());
    }
}
