package dev.waterwheel.sql.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Proves that a replay writes each key that a run of the same statement has written. The replay has more rows, in another order. So
 * keys and filters may use only values that last: those that no other row can change. This holds only for a replay that passes each
 * change on, which one in batches does not.
 */
final class LastingKeys {
    private LastingKeys() {}

    static boolean hold(Operation sink, List<Value> key) {
        // A change and the one that takes it back can then cancel each other, and the table hears of neither.
        boolean canFoldChanges =
                sink.all().anyMatch(operation -> operation.holdsState && !operation.is(Operation.AGGREGATE));
        if (readsChanges(sink) && canFoldChanges) {
            return false;
        }
        return key.stream().allMatch(value -> lasts(value, sink)) && sink.all().allMatch(LastingKeys::keepsItsRows);
    }

    static boolean readsChanges(Operation sink) {
        return sink.all().anyMatch(operation -> operation.is(Operation.SCAN) && !operation.onlyAppends());
    }

    static boolean isKnown(Operation operation) {
        return operation.is(
                Operation.AGGREGATE,
                Operation.JOIN,
                Operation.LATERAL,
                Operation.OVER,
                Operation.WINDOW,
                Operation.SUBQUERY);
    }

    private static boolean keepsItsRows(Operation operation) {
        if (operation.holdsState && !isKnown(operation)) {
            return false;
        }
        List<Value> chosenBy = new ArrayList<>(partitionOf(operation));
        Stream.of(Operation.GROUP_BY, Filters.ON)
                .forEach(clause -> chosenBy.addAll(operation.uses.getOrDefault(clause, List.of())));
        return chosenBy.stream().allMatch(value -> !value.origin().function().equals("$SESSION"))
                && chosenBy.stream()
                        .flatMap(value -> value.outputs.stream())
                        .allMatch(output -> lastsInItsInput(output, operation))
                && operation.filters.keySet().stream()
                        .allMatch(filter -> lasts(filter, operation) || staysTrue(filter, operation));
    }

    /** Such as HAVING COUNT(*) > 3. */
    private static boolean staysTrue(Value filter, Operation operation) {
        Bound bound = Bound.of(filter);
        boolean totalsAppendedRows =
                operation.is(Operation.AGGREGATE) && operation.inputs.get(0).onlyAppends();
        if (bound == null || !totalsAppendedRows || !bound.value.kind.equals(Value.MADE)) {
            return false;
        }
        return bound.value.operands.get(0).function().matches(bound.isLower ? "COUNT|MAX" : "MIN");
    }

    /** Takes a value of an operation's outputs. */
    private static boolean lasts(Value value, Operation operation) {
        return partitionOf(operation).contains(value)
                || value.outputs.stream().allMatch(output -> outputLasts(output, operation));
    }

    private static boolean outputLasts(Value output, Operation operation) {
        switch (output.kind) {
            case Value.COLUMN:
                return true;
            case Value.BRANCHES:
                return IntStream.range(0, operation.inputs.size())
                        .allMatch(side -> lasts(output.operands.get(side), operation.inputs.get(side)));
            case Value.MADE:
                return !operation.holdsState || isRanking(operation);
            default:
                boolean canBeReplaced = operation.is(Operation.OVER)
                        && !operation.filters.isEmpty()
                        && !partitionOf(operation).contains(output);
                return !canBeReplaced
                        && !canBeFilledLater(output.side(), operation)
                        && lastsInItsInput(output, operation);
        }
    }

    private static boolean lastsInItsInput(Value output, Operation operation) {
        return output.side() >= 0 && lasts(output.operands.get(0), operation.inputs.get(output.side()));
    }

    private static boolean canBeFilledLater(int side, Operation join) {
        String type = join.holdsState ? join.fields.getOrDefault("joinType", "INNER") : "INNER";
        return !type.equals("INNER") && !type.equals(side == 0 ? "LEFT" : "RIGHT");
    }

    /** Its places last, although the rows in them change. */
    private static boolean isRanking(Operation operation) {
        List<Value> calls = operation.uses.getOrDefault(Operation.OVER, List.of());
        return calls.size() == 1 && calls.get(0).function().equals("ROW_NUMBER") && !operation.filters.isEmpty();
    }

    private static List<Value> partitionOf(Operation operation) {
        return isRanking(operation)
                ? operation.uses.get(Operation.OVER).get(0).all("window").get(0).all("partitionKeys")
                : List.of();
    }
}
