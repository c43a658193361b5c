package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** One SELECT, cut into clauses that each start with their keyword. */
final class Select {
    static final Set<String> JOINS = Set.of("JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN");

    /** In their order. */
    private static final List<String> KEYWORDS = List.of(
            "SELECT",
            "SELECT DISTINCT",
            "FROM",
            "JOIN",
            "LEFT JOIN",
            "RIGHT JOIN",
            "FULL JOIN",
            "ON",
            "WHERE",
            "GROUP BY",
            "HAVING");

    final Span span;
    final List<Span> clauses;

    private Select(Span span) {
        this.span = span;
        clauses = span.cutBefore(Set.copyOf(KEYWORDS));
    }

    /** At any depth, in the order of the text. */
    static List<Select> allIn(Span span) {
        List<Span> scopes = new ArrayList<>(span.split(";"));
        scopes.addAll(span.groups());
        return scopes.stream()
                .flatMap(scope -> scope.split("UNION ALL", "UNION").stream())
                .flatMap(branch -> branch.cutBefore(Set.of("SELECT", "SELECT DISTINCT")).stream())
                .filter(piece -> piece.token(0).startsWith("SELECT"))
                .sorted(Comparator.comparingInt(piece -> piece.from))
                .map(Select::new)
                .collect(Collectors.toList());
    }

    static List<Span> conjuncts(Span clause) {
        return clause.rest().split("OR").size() > 1
                ? List.of(clause.rest())
                : clause.rest().split("AND");
    }

    List<Span> clauses(String keyword) {
        return clauses.stream()
                .filter(clause -> clause.token(0).equals(keyword))
                .collect(Collectors.toList());
    }

    /** The tables, views and subqueries that it reads. The last token of each is its alias. */
    List<Span> inputs() {
        return clauses.stream()
                .filter(clause -> clause.token(0).equals("FROM") || JOINS.contains(clause.token(0)))
                .flatMap(clause -> clause.rest().split(",").stream())
                .collect(Collectors.toList());
    }

    /** Where a clause with this keyword ends, or would stand. */
    Span endOf(String keyword) {
        Span last = clauses.get(0);
        for (Span clause : clauses) {
            last = KEYWORDS.indexOf(clause.token(0)) <= KEYWORDS.indexOf(keyword) ? clause : last;
        }
        return last.end();
    }
}
