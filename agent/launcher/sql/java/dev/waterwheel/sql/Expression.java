package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An expression of Flink's planner, read once by reflection. */
final class Expression {
    private static final String LOCAL_TIME = "TIMESTAMP_WITH_LOCAL_TIME_ZONE";

    /** Conditions that more than one value meets. */
    private static final Set<String> RANGES = Set.of(
            "GREATER_THAN",
            "GREATER_THAN_OR_EQUAL",
            "LESS_THAN",
            "LESS_THAN_OR_EQUAL",
            "NOT_EQUALS",
            "IS_NOT_NULL",
            "LIKE",
            "OR",
            "SEARCH");

    /** Functions that ask for the time zone although no operand has one. */
    private static final Set<String> LOCAL_FUNCTIONS =
            Set.of("FROM_UNIXTIME", "UNIX_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME", "LOCALTIME", "LOCALTIMESTAMP");

    /** Of the planner, such as EQUALS or INPUT_REF. */
    final String kind;

    /** As the planner writes it: $3 is the fourth column of the input. */
    final String text;

    /** The column that it is, or of which it is a field; -1: none. */
    final int column;

    /** The fields below that column, such as ".address.city". */
    final String path;

    /** The planner's tree of a subquery; null: it is none. */
    final Object subquery;

    final List<Expression> operands = new ArrayList<>();

    private final boolean overWindow;
    private final String function;
    private final String type;

    Expression(Object node) {
        kind = Reflect.call(node, "getKind").toString();
        text = node.toString();
        type = String.valueOf(Reflect.<Object>call(Reflect.<Object>call(node, "getType"), "getSqlTypeName"));
        if (kind.equals("FIELD_ACCESS")) {
            Expression row = new Expression(Reflect.call(node, "getReferenceExpr"));
            column = row.column;
            path = row.path + "." + Reflect.<String>call(Reflect.<Object>call(node, "getField"), "getName");
            if (column < 0) {
                operands.add(row);
            }
        } else {
            column = kind.equals("INPUT_REF") ? Reflect.<Integer>call(node, "getIndex") : -1;
            path = "";
        }
        boolean call = column < 0 && !kind.equals("LITERAL") && Reflect.field(node, "op") != null;
        function = call ? Reflect.call(Reflect.<Object>field(node, "op"), "getName") : "";
        subquery = call ? Reflect.field(node, "rel") : null;
        Object window = call ? Reflect.field(node, "window") : null;
        overWindow = window != null;
        if (call) {
            operands.addAll(all(Reflect.field(node, "operands")));
        }
        if (overWindow) {
            operands.addAll(all(Reflect.field(window, "partitionKeys")));
            Reflect.<List<?>>field(window, "orderKeys")
                    .forEach(key -> operands.add(new Expression(Reflect.field(key, "left"))));
        }
    }

    /** None for null. */
    static List<Expression> all(List<?> nodes) {
        return nodes == null ? List.of() : nodes.stream().map(Expression::new).collect(Collectors.toList());
    }

    /** The parts of a condition that must all be true. None for null. */
    static List<Expression> conjuncts(Object condition) {
        return condition == null ? List.of() : new Expression(condition).split().collect(Collectors.toList());
    }

    private Stream<Expression> split() {
        return kind.equals("AND") ? operands.stream().flatMap(Expression::split) : Stream.of(this);
    }

    /** Itself and all below it. */
    Stream<Expression> parts() {
        return Stream.concat(Stream.of(this), operands.stream().flatMap(Expression::parts));
    }

    boolean has(Predicate<Expression> part) {
        return parts().anyMatch(part);
    }

    boolean isColumn() {
        return column >= 0;
    }

    boolean isOverWindow() {
        return overWindow;
    }

    /** The planner can answer it beforehand if it knows a filter on the same columns. */
    boolean isTest() {
        return !function.isEmpty()
                && (type.equals("BOOLEAN")
                        || function.equalsIgnoreCase("COALESCE")
                        || function.equalsIgnoreCase("IFNULL"));
    }

    /** Of a condition: what has one value in all rows that meet it. Null: nothing. */
    Expression pinned() {
        if (kind.equals("EQUALS") || kind.equals("IS_NOT_DISTINCT_FROM")) {
            List<Expression> sides = operands.stream()
                    .filter(side -> side.has(Expression::isColumn))
                    .collect(Collectors.toList());
            return sides.size() == 1 ? sides.get(0) : null;
        }
        if (kind.equals("IS_NULL")) {
            return operands.get(0);
        }
        if (kind.equals("NOT") || kind.startsWith("IS_") && !RANGES.contains(kind) && operands.size() == 1) {
            return operands.get(0).pinned();
        }
        boolean oneValue = kind.equals("SEARCH") && !text.matches("(?s).*Sarg\\[.*(, |\\.\\.).*");
        return RANGES.contains(kind) && !oneValue ? null : this;
    }

    /** Whether this call, without those below it, gives other values in another time zone. */
    boolean dependsOnTimeZone() {
        boolean localOperand = operands.stream().anyMatch(operand -> operand.type.equals(LOCAL_TIME));
        if (function.isEmpty()
                || function.startsWith("PROCTIME")
                || kind.equals("REINTERPRET")
                || kind.startsWith("IS_")) {
            return false;
        }
        if (kind.equals("CAST")) {
            return localOperand != type.equals(LOCAL_TIME);
        }
        boolean fromText = operands.stream().anyMatch(operand -> operand.type.endsWith("CHAR"));
        return localOperand || type.equals(LOCAL_TIME) && fromText || LOCAL_FUNCTIONS.contains(function);
    }
}
