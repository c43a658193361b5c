package dev.waterwheel.sql.tree;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What the result of one INSERT depends on, beside the rows of its sources. A replay repeats only those rows. */
public final class Repetition {
    private static final String CLOCK =
            "CURRENT_(TIMESTAMP|ROW_TIMESTAMP|DATE|TIME|WATERMARK)|NOW|LOCALTIME(STAMP)?|PROCTIME|RAND(_INTEGER)?|UUID";
    private static final String TOTALS_IN_ANY_ORDER =
            "COUNT|SUM|\\$SUM0|MIN|MAX|AVG|STDDEV\\w*|VAR\\w*|COLLECT|GROUPING\\w*|BIT_\\w+|PERCENTILE";
    private static final String SETS = "Logical(Union|Intersect|Minus)";

    /** The full name of the table that it writes. */
    public final String table;

    /** Functions that answer differently each time: those that decide which rows and keys exist, and those in other values. */
    public final Set<String> decidingClocks = new TreeSet<>();

    public final Set<String> writtenClocks = new TreeSet<>();

    /** The names of the tables in which it looks rows up. */
    public final Set<String> lookups = new TreeSet<>();

    /** What gives another result if the rows arrive in another order. */
    public final Set<String> ordered = new TreeSet<>();

    /** How often it reads a source. */
    public final long scans;

    /** A key that some rows have made is written again in each order, whatever rows are added. */
    public final boolean writesEachKeyAgain;

    /** One of its sources updates or deletes rows. */
    public final boolean readsChanges;

    /** Its sink's key has all keys of its last aggregation. */
    public final boolean isKeyedByItsGroups;

    private final Tree tree;

    public Repetition(Tree tree, Tree.Insert insert) {
        this.tree = tree;
        Operation sink = Query.of(tree, insert);
        table = sink.table.field("name");
        List<Value> key = OldKeys.keyOf(sink);
        sink.all().forEach(this::read);
        key.forEach(value -> decidingClocks.addAll(clocksIn(value)));
        scans = sink.all()
                .filter(operation -> operation.is(Operation.SCAN) && operation.asker() == null)
                .count();
        writesEachKeyAgain = LastingKeys.hold(sink, key);
        readsChanges = LastingKeys.readsChanges(sink);
        Operation last = sink.inputs.get(0);
        isKeyedByItsGroups = last.is(Operation.AGGREGATE)
                && last.keys.stream()
                        .allMatch(group -> key.stream().anyMatch(column -> tellsApart(column.operands.get(0), group)));
    }

    private void read(Operation operation) {
        operation.filters.keySet().forEach(filter -> decidingClocks.addAll(clocksIn(filter)));
        operation.uses.forEach((clause, values) -> values.forEach(value -> {
            if (clause.equals(Operation.OVER)) {
                readOver(value);
            } else if (clause.equals(OldKeys.AGGREGATES) && !value.function().matches(TOTALS_IN_ANY_ORDER)) {
                ordered.add(value.function());
            } else if (clause.matches(Operation.RESULT + "|the input of .*")) {
                writtenClocks.addAll(clocksIn(value));
            } else if (!clause.matches(
                    Operation.WATERMARK + "|" + OldKeys.AGGREGATES + "|period|what the inner query reads")) {
                decidingClocks.addAll(clocksIn(value));
            }
        }));
        if (operation.is(Operation.SCAN) && operation.asker() != null) {
            lookups.add(operation.table.text);
        } else if (operation.holdsState && !LastingKeys.isKnown(operation) && !operation.kind.matches(SETS)) {
            ordered.add(operation.label());
        }
    }

    private void readOver(Value call) {
        Value window = call.all("window").get(0);
        decidingClocks.addAll(clocksIn(window));
        if (window.all("orderKeys").stream().anyMatch(key -> !clocksIn(key).isEmpty())) {
            ordered.add(call.function() + " by processing time");
            if (partsOf(window).stream()
                    .anyMatch(part -> !part.field(Value.MILLIS).isEmpty())) {
                decidingClocks.add("PROCTIME");
            }
        }
    }

    private Set<String> clocksIn(Value value) {
        return partsOf(value).stream()
                .filter(this::isClock)
                .map(Value::function)
                .collect(Collectors.toSet());
    }

    private boolean isClock(Value value) {
        String function = value.function().toUpperCase(Locale.ROOT);
        boolean isNow = function.equals("UNIX_TIMESTAMP") && value.operands.isEmpty();
        return isNow || function.matches(CLOCK) || tree.unrepeatable.contains(value.function());
    }

    /** Itself and all that it is made of, but for what only orders rows. */
    private static Set<Value> partsOf(Value value) {
        Set<Value> all = new HashSet<>(Set.of(value));
        for (Deque<Value> open = new ArrayDeque<>(all); !open.isEmpty(); ) {
            open.pop()
                    .parts
                    .forEach((name, parts) -> parts.stream()
                            .filter(part -> !name.equals("orderKeys") && all.add(part))
                            .forEach(open::push));
        }
        return all;
    }

    /** Windows are written in the order of their times, so any value of a window's bounds will do. */
    private static boolean tellsApart(Value column, Value group) {
        if (isBoundOfWindow(group)) {
            return column.outputs.stream().anyMatch(Repetition::isBoundOfWindow);
        }
        boolean isAsText = column.function().equals("CAST") && column.type().startsWith("VARCHAR(" + Integer.MAX_VALUE);
        return group.equals(isAsText ? column.operands.get(0) : column);
    }

    private static boolean isBoundOfWindow(Value value) {
        Value origin = value.origin();
        return origin.function().matches("\\$(TUMBLE|HOP|SESSION)")
                || origin.kind.equals(Value.MADE) && origin.field("name").startsWith("window_");
    }
}
