package dev.waterwheel.sql;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The columns of tables from which a value is made, each as CATALOG.DATABASE.TABLE.COLUMN with the fields below it. */
final class Origin {
    final Set<String> columns = new TreeSet<>();

    /** Those of them that a condition within the value tests. */
    final Set<String> tested = new TreeSet<>();

    /** The inputs of joins that it comes from. */
    final Set<Integer> sides = new TreeSet<>();

    /** The constant that it is; empty: it is none. */
    String constant = "";

    /** The constants that it had become before a join or an aggregation. */
    final Set<String> heldConstants = new TreeSet<>();

    /** It is more than a copy of a column. */
    boolean computed;

    /** A part of it is made by an operator, so its columns are not all known. */
    boolean unknown;

    static Origin ofColumn(String column, int side) {
        Origin origin = new Origin();
        origin.columns.add(column);
        origin.sides.add(side);
        return origin;
    }

    static Origin ofOperator(int side) {
        Origin origin = new Origin();
        origin.unknown = true;
        origin.sides.add(side);
        return origin;
    }

    /** A value that is one of these. */
    static Origin anyOf(Collection<Origin> all) {
        Origin origin = new Origin();
        for (Origin one : all) {
            origin.columns.addAll(one.columns);
            origin.tested.addAll(one.tested);
            origin.sides.addAll(one.sides);
            origin.heldConstants.addAll(one.heldConstants);
            origin.computed |= one.computed;
            origin.unknown |= one.unknown;
        }
        origin.constant = all.stream().map(one -> one.constant).sorted().collect(Collectors.joining());
        return origin;
    }

    /** The value of an expression over a row. */
    static Origin of(Expression expression, List<Origin> row) {
        if (expression.kind.equals("CORREL_VARIABLE")) { // a row of the outer query, and no constant
            return ofOperator(-1);
        }
        if (expression.isColumn()) {
            return expression.column < row.size() ? row.get(expression.column).field(expression.path) : ofOperator(-1);
        }
        Origin origin = anyOf(
                expression.operands.stream().map(operand -> of(operand, row)).collect(Collectors.toList()));
        origin.computed |= !expression.kind.equals("CAST");
        origin.constant = origin.sides.isEmpty() ? expression.text.replaceAll("\\$\\d+", "") + origin.constant : "";
        if (expression.isTest()) {
            origin.tested.addAll(origin.columns);
        }
        return origin;
    }

    private Origin field(String path) {
        Origin origin = anyOf(List.of(this));
        if (!computed) {
            origin.columns.clear();
            columns.forEach(column -> origin.columns.add(column + path));
        }
        return origin;
    }

    /** The same value after an operator has held it in its state. */
    Origin held() {
        Origin origin = anyOf(List.of(this));
        if (!constant.isEmpty()) {
            origin.heldConstants.add(constant);
        }
        return origin;
    }

    /** The same value as a column of another input. */
    Origin onSide(int side) {
        Origin origin = anyOf(List.of(this));
        origin.sides.clear();
        origin.sides.add(side);
        return origin;
    }

    /** Whether one of its columns is among the others, contains one of them, or is a field of one. */
    boolean meets(Set<String> others) {
        return columns.stream()
                .anyMatch(own -> others.stream()
                        .anyMatch(other -> (own + ".").startsWith(other + ".") || other.startsWith(own + ".")));
    }
}
