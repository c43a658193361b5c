package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What statements do with their columns besides filtering rows, read before Flink optimizes them. Afterwards that cannot be
 * seen: with WHERE firm = 'mill', the planner takes the firm out of keys and rows, and writes the constant into the result.
 */
final class Usage {
    private static final Logger LOG = LoggerFactory.getLogger(Usage.class);
    private static final Pattern OUTER_COLUMN = Pattern.compile("\\$cor\\d+\\.(\\w+)");

    /** Constants in keys, and those that pass through an operator with state. */
    final Set<String> constants = new TreeSet<>();

    /** Columns in keys, or in the conditions of joins. */
    private final Set<String> keys = new TreeSet<>();

    /** The columns behind each column of the result. */
    private final Map<Integer, Set<String>> selected = new HashMap<>();

    /** Columns that are operands in a key or in the result. */
    private final Set<String> operands = new TreeSet<>();

    /** Columns that a condition tests there. */
    private final Set<String> tested = new TreeSet<>();

    private int sides;
    private boolean untraced;

    /** Adds an INSERT, as the planner's tree. */
    void add(Object insert) {
        try {
            List<Origin> result = columnsOf(inputsOf(insert).get(0));
            for (int i = 0; i < result.size(); i++) {
                selected.computeIfAbsent(i, column -> new TreeSet<>()).addAll(result.get(i).columns);
                noteComputation(result.get(i));
            }
        } catch (RuntimeException e) {
            LOG.warn("A statement cannot be traced, so each of its filters is part of its state", e);
            untraced = true;
        }
    }

    /** Whether the planner can have used a filter for more than dropping rows, as far as one operator's state is concerned. */
    boolean dependsOn(Filter filter, Flow operator, List<Flow> sinks) {
        return untraced
                || filter.reads.meets(tested)
                || filter.pinned != null && isReplaced(filter.pinned, operator, sinks);
    }

    /** A column with one value does no harm where the optimized plan still has it: in the operator's key, and on its way to the result. */
    private boolean isReplaced(Origin pinned, Flow operator, List<Flow> sinks) {
        if (pinned.unknown || pinned.meets(operands)) {
            return true;
        } else if (pinned.computed) {
            return false;
        }
        boolean leftOutOfKey = pinned.meets(keys) && !pinned.meets(operator.keys().columns);
        boolean leftOutOfResult = selected.entrySet().stream()
                .filter(column -> pinned.meets(column.getValue()))
                .anyMatch(column -> !sinks.stream().allMatch(sink -> sink.writes(column.getKey(), pinned)));
        return leftOutOfKey || leftOutOfResult;
    }

    private void use(Origin origin) {
        keys.addAll(origin.columns);
        noteComputation(origin);
    }

    private void noteComputation(Origin origin) {
        tested.addAll(origin.tested);
        constants.addAll(origin.heldConstants);
        if (origin.computed) {
            operands.addAll(origin.columns);
        }
    }

    private static List<?> inputsOf(Object node) {
        return Reflect.call(node, "getInputs");
    }

    private static List<String> namesOf(Object node) {
        return Reflect.call(Reflect.<Object>call(node, "getRowType"), "getFieldNames");
    }

    private List<Origin> columnsOf(Object node) {
        List<List<Origin>> inputs = new ArrayList<>();
        List<String> inputNames = new ArrayList<>();
        for (Object input : inputsOf(node)) {
            inputs.add(columnsOf(input));
            inputNames.addAll(namesOf(input));
        }
        List<Origin> row = inputs.stream().flatMap(List::stream).collect(Collectors.toList());
        List<String> names = namesOf(node);
        List<Origin> columns = new ArrayList<>(passedOn(node, inputs, row, inputNames));
        int side = ++sides;
        while (columns.size() < names.size()) {
            columns.add(Origin.ofOperator(side));
        }
        return columns.subList(0, names.size());
    }

    /** Notes what a node uses, and returns its first columns. It makes the others itself. */
    private List<Origin> passedOn(Object node, List<List<Origin>> inputs, List<Origin> row, List<String> inputNames) {
        int side = ++sides;
        switch (node.getClass().getSimpleName().replaceFirst("^(Flink)?Logical", "")) {
            case "TableScan":
                List<String> table = Reflect.call(Reflect.<Object>call(node, "getTable"), "getQualifiedName");
                String prefix = String.join(".", table.subList(0, Math.min(3, table.size()))) + ".";
                return namesOf(node).stream()
                        .map(name -> Origin.ofColumn(prefix + name, side))
                        .collect(Collectors.toList());
            case "Project":
                return project(Expression.all(Reflect.call(node, "getProjects")), row, inputNames);
            case "Filter":
                conditions(node, row, inputNames, true);
                return row;
            case "Join":
                conditions(
                        node,
                        held(row),
                        inputNames,
                        Reflect.call(node, "getJoinType").toString().equals("INNER"));
                return held(row);
            case "Correlate":
                keys(Reflect.call(node, "getRequiredColumns"), row);
                return held(row);
            case "Aggregate":
                return keys(Reflect.call(node, "getGroupSet"), row).stream()
                        .map(key -> key.onSide(side))
                        .collect(Collectors.toList());
            case "Sort":
                keys(Reflect.call(Reflect.<Object>call(node, "getCollation"), "getKeys"), row);
                return held(row);
            case "Union":
                if (!Reflect.<Boolean>field(node, "all")) {
                    held(row).forEach(this::use);
                }
                return IntStream.range(0, inputs.get(0).size())
                        .mapToObj(i -> Origin.anyOf(inputs.stream()
                                        .map(input -> input.get(i))
                                        .collect(Collectors.toList()))
                                .onSide(side))
                        .collect(Collectors.toList());
            case "WatermarkAssigner":
            case "Snapshot":
                return row;
            default:
                return unknownNode(node, row, inputNames);
        }
    }

    /** A function for windows adds columns to its input. Of any other node all input counts. */
    private List<Origin> unknownNode(Object node, List<Origin> row, List<String> inputNames) {
        List<String> names = namesOf(node);
        if (names.contains("window_start")
                && names.size() > inputNames.size()
                && names.subList(0, inputNames.size()).equals(inputNames)) {
            return row;
        }
        held(row).forEach(this::use);
        return List.of();
    }

    private static List<Origin> held(List<Origin> row) {
        return row.stream().map(Origin::held).collect(Collectors.toList());
    }

    private List<Origin> keys(Iterable<Integer> indexes, List<Origin> row) {
        List<Origin> columns = new ArrayList<>();
        indexes.forEach(index -> columns.add(row.get(index).held()));
        columns.forEach(this::use);
        return columns;
    }

    private List<Origin> project(List<Expression> expressions, List<Origin> input, List<String> names) {
        boolean over = expressions.stream().anyMatch(expression -> expression.has(Expression::isOverWindow));
        List<Origin> row = over ? held(input) : input;
        List<Origin> columns = new ArrayList<>();
        for (Expression expression : expressions) {
            subqueries(expression, row, names);
            if (expression.has(Expression::isOverWindow)) {
                expression
                        .parts()
                        .filter(Expression::isOverWindow)
                        .flatMap(window -> window.operands.stream())
                        .forEach(key -> use(Origin.of(key, row)));
                columns.add(Origin.ofOperator(++sides));
            } else {
                columns.add(Origin.of(expression, row));
            }
        }
        return columns;
    }

    /** A condition on one input only drops rows, if the join is an inner one. */
    private void conditions(Object node, List<Origin> row, List<String> names, boolean inner) {
        for (Expression condition : Expression.conjuncts(Reflect.call(node, "getCondition"))) {
            subqueries(condition, row, names);
            if (condition.subquery != null
                    || condition.kind.equals("NOT") && condition.operands.get(0).subquery != null) {
                continue;
            }
            Origin whole = Origin.of(condition, row);
            boolean joins = whole.sides.size() > 1
                    || !whole.heldConstants.isEmpty()
                    || OUTER_COLUMN.matcher(condition.text).find();
            if (joins && condition.operands.size() == 2) {
                condition.operands.forEach(operand -> use(Origin.of(operand, row)));
            } else if (joins || !inner) {
                use(whole);
            }
        }
    }

    private void subqueries(Expression expression, List<Origin> row, List<String> names) {
        expression.parts().filter(part -> part.subquery != null).forEach(part -> {
            part.operands.forEach(operand -> use(Origin.of(operand, row).held()));
            if (!part.kind.equals("EXISTS")) {
                held(columnsOf(part.subquery)).forEach(this::use);
            } else {
                columnsOf(part.subquery);
            }
            OUTER_COLUMN
                    .matcher(part.text)
                    .results()
                    .map(found -> names.indexOf(found.group(1)))
                    .filter(i -> i >= 0)
                    .forEach(i -> use(row.get(i).held()));
        });
    }
}
