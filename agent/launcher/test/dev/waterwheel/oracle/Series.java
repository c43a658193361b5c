package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Elements of one kind with a separator between them: columns, options, arguments, conjuncts, branches, the sides of a join. */
final class Series {
    static final String COLUMNS = "columns";
    static final String CONDITIONS = "conditions";

    /** A keyword, a function's name, or one of the constants above. */
    final String kind;

    final String separator;
    final List<Span> elements;

    private Series(String kind, String separator, List<Span> elements) {
        this.kind = kind;
        this.separator = separator;
        this.elements = elements;
    }

    static List<Series> allIn(Script script) {
        List<Series> all = new ArrayList<>();
        List<Select> selects = Select.allIn(script.all);
        for (Select select : selects) {
            all.add(new Series("FROM", ",", select.inputs()));
            for (Span clause : select.clauses) {
                String keyword = clause.token(0).replace(" DISTINCT", "");
                if (Set.of("WHERE", "ON", "HAVING").contains(keyword)) {
                    all.add(new Series(CONDITIONS, "AND", Select.conjuncts(clause)));
                } else if (Set.of("SELECT", "GROUP BY").contains(keyword)) {
                    all.add(new Series(keyword, ",", clause.rest().split(",")));
                }
            }
        }
        List<Span> scopes = new ArrayList<>(script.statements());
        scopes.addAll(script.all.groups());
        for (Span scope : scopes) {
            List<Span> branches = selects.stream()
                    .map(select -> select.span)
                    .filter(select -> scope.split("UNION ALL", "UNION").stream()
                            .anyMatch(branch -> branch.to == select.to && branch.from <= select.from))
                    .collect(Collectors.toList());
            if (!branches.isEmpty()) {
                all.add(new Series("UNION ALL", "UNION ALL", branches));
            } else if (scope.token(0).endsWith(" BY")) {
                scope.cutBefore(Set.of("ORDER BY"))
                        .forEach(by ->
                                all.add(new Series(by.token(0), ",", by.rest().split(","))));
            } else if (scope.token(-1).equals("(")) {
                String kind = scope.token(-3).equals("CREATE TABLE") ? COLUMNS : scope.token(-2);
                all.add(new Series(kind, ",", scope.split(",")));
            }
        }
        all.removeIf(series -> series.elements.isEmpty());
        return all;
    }

    /** The element with what connects it to a neighbour. An only element comes with its keyword. */
    Span removable(int index) {
        Span element = elements.get(index);
        if (index > 0) {
            return element.part(elements.get(index - 1).to - element.from, element.size());
        }
        return elements.size() > 1
                ? element.part(0, elements.get(1).from - element.from)
                : element.part(-1, element.size());
    }
}
