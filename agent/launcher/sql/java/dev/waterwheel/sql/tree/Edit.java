package dev.waterwheel.sql.tree;

import dev.waterwheel.sql.tree.Difference.Kind;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A new statement beside the old one whose place it takes. It walks both, and lists every difference. */
final class Edit {
    final Comparison comparison;
    /** Both null: the statement is new. */
    final Tree.Insert old;

    final Operation oldSink;
    final Tree.Insert now;
    final Operation sink;
    final List<Difference> differences = new ArrayList<>();

    /** The scans of the new statement that have a counterpart in the old one. */
    private final Set<Operation> compared = new LinkedHashSet<>();

    Edit(Comparison comparison, Tree.Insert old, Tree.Insert now) {
        this.comparison = comparison;
        this.old = old;
        this.now = now;
        oldSink = old == null ? null : comparison.sinks.get(old);
        sink = comparison.sinks.get(now);
        if (old == null) {
            add(Kind.NEW_STATEMENT, null, sink, "the statement is new");
        } else {
            compare(oldSink, sink);
            compareOutput();
            compareSettings();
        }
        sink.all().filter(this::continuesElsewhere).forEach(this::compareWithOldScans);
    }

    /** Whether the sink gets only new rows, before and after the edit. */
    boolean appends() {
        return old != null && !old.changing && !old.materialized && !now.changing && !now.materialized;
    }

    /** Whether an operation's rows are known to be appended, before and after the edit. */
    boolean appends(Operation was, Operation is) {
        boolean onTheWayOut = appends() && !was.reachesState() && !is.reachesState();
        return onTheWayOut || was.onlyAppends() && is.onlyAppends();
    }

    Difference add(Kind kind, Operation was, Operation is, String text) {
        Difference difference = new Difference(kind, this, was, is, text);
        differences.add(difference);
        return difference;
    }

    private void compare(Operation was, Operation is) {
        boolean otherTable = is.is(Operation.SCAN) && !is.identity.equals(was.identity);
        boolean otherKind = !was.kind.equals(is.kind) || was.holdsState != is.holdsState;
        if (otherKind || otherTable || was.inputs.size() != is.inputs.size()) {
            compareHolders(was, is);
            return;
        }
        for (String name : differing(was.fields, is.fields)) {
            String text = name.equals("joinType")
                    ? was.label() + " becomes " + is.label()
                    : Wording.ofField(name, is.label(), was.fields, is.fields);
            add(Kind.CLAUSE, was, is, text).name = name;
        }
        for (String name : differing(was.uses, is.uses)) {
            Kind kind = name.equals(Operation.RESULT)
                    ? Kind.RESULT
                    : name.equals(Operation.WATERMARK) ? Kind.WATERMARK : Kind.CLAUSE;
            List<Value> before = was.uses.getOrDefault(name, List.of());
            List<Value> after = is.uses.getOrDefault(name, List.of());
            boolean inAnyOrder = name.equals(Filters.ON);
            if (!inAnyOrder || !Set.copyOf(before).equals(Set.copyOf(after))) {
                Difference clause =
                        add(kind, was, is, Wording.change(name, before, after, inAnyOrder ? " AND " : ", "));
                clause.name = name;
                clause.liesBelow = Wording.readAlike(before, after);
            }
        }
        compareFilters(was, is);
        compareHeld(was, is);
        if (is.table != null) {
            compareTables(was, is);
        }
        for (int side = 0; side < is.inputs.size(); side++) {
            compare(was.inputs.get(side), is.inputs.get(side));
        }
    }

    private static Set<String> differing(Map<String, ?> was, Map<String, ?> is) {
        Set<String> names = new TreeSet<>(was.keySet());
        names.addAll(is.keySet());
        names.removeIf(name -> Objects.equals(was.get(name), is.get(name)));
        return names;
    }

    /** Below two parts of another shape, the operations with state can still be the same. */
    private void compareHolders(Operation was, Operation is) {
        boolean sameKind = was.label().equals(is.label());
        Difference structure = add(
                Kind.STRUCTURE,
                was,
                is,
                sameKind ? is.label() + " has other inputs" : is.label() + " takes the place of " + was.label());
        structure.keepsItsHolders = true;
        Map<String, List<Operation>> holders = is.holders().collect(Collectors.groupingBy(Operation::outline));
        was.holders().collect(Collectors.groupingBy(Operation::outline)).forEach((outline, before) -> {
            List<Operation> after = holders.getOrDefault(outline, List.of());
            structure.keepsItsHolders &= after.size() == before.size();
            for (int i = 0; i < before.size() && after.size() == before.size(); i++) {
                compare(before.get(i), after.get(i));
            }
        });
    }

    private void compareFilters(Operation was, Operation is) {
        Set<Value> before = was.filters.keySet();
        Set<Value> after = is.filters.keySet();
        if (!before.equals(after)) {
            String what =
                    is.is(Operation.SCAN) ? "the filter on " + is.table.text : "the filter after the " + is.label();
            Difference filter = add(Kind.FILTER, was, is, Wording.change(what, before, after, " AND "));
            filter.liesBelow = Wording.readAlike(before, after);
            filter.gone = Wording.without(before, after);
            filter.added = Wording.without(after, before);
        }
    }

    /** The new statement may read less than the state has. Whether Flink then lays it out anew, its operators show. */
    private void compareHeld(Operation was, Operation is) {
        Iterator<Value> before = was.held().iterator();
        for (Value value : is.held()) {
            boolean found = false;
            while (!found && before.hasNext()) {
                found = before.next().equals(value);
            }
            if (!found) {
                add(Kind.HELD, was, is, Wording.ofHeld("the " + is.label(), was.held(), is.held()));
                return;
            }
        }
    }

    private void compareTables(Operation was, Operation is) {
        compared.add(is);
        Kind kind = is.is(Operation.SINK) ? Kind.SINK : is.asker() == null ? Kind.SOURCE : Kind.LOOKUP;
        for (String name : differing(was.table.fields, is.table.fields)) {
            add(kind, was, is, Wording.ofTable(name, was.table, is.table)).name = name;
        }
    }

    /** A source keeps its position also when the statements around it are others. */
    private boolean continuesElsewhere(Operation operation) {
        boolean isSource = operation.is(Operation.SCAN) && operation.asker() == null;
        return isSource && !compared.contains(operation) && now.optimized.continuing.contains(operation.identity);
    }

    /** Hints can give a table several definitions. One with other topics or paths is another source. */
    private void compareWithOldScans(Operation scan) {
        List<Operation> scans = comparison.oldScansOf(scan.identity);
        if (scans.stream().noneMatch(was -> was.table.fields.equals(scan.table.fields))) {
            scans.stream()
                    .filter(was -> Option.readsAllOf(was.table, scan.table))
                    .findFirst()
                    .ifPresent(was -> compareTables(was, scan));
        }
    }

    private void compareOutput() {
        boolean otherChanges = old.changing != now.changing || old.materialized != now.materialized;
        if (otherChanges || now.changing && (old.key == null) != (now.key == null)) {
            add(Kind.SINK, oldSink, sink, sink.label() + " is told of changed rows in another way").name =
                    Option.CHANGES;
        }
    }

    /** Flink finds a function in upper and in lower case, and keeps the name that a statement gives it. */
    private static Map<String, String> settingsOf(Tree tree) {
        Map<String, String> settings = new TreeMap<>();
        tree.settings.fields.forEach((name, value) -> settings.merge(
                name.startsWith(Value.FUNCTION) ? name.toLowerCase(Locale.ROOT) : name,
                value,
                (one, other) -> one.equals(other) ? one : one + other));
        return settings;
    }

    private void compareSettings() {
        Map<String, String> before = settingsOf(comparison.before);
        Map<String, String> after = settingsOf(comparison.after);
        for (String name : differing(before, after)) {
            if (!name.startsWith(Value.FUNCTION)) {
                add(Kind.SETTING, oldSink, sink, "the setting " + name + " differs").name = name;
            } else if (Rules.calls(oldSink, name) && Rules.calls(sink, name)) { // else the values that call it differ
                add(Kind.SETTING, oldSink, sink, "the " + name + " has another class").name = name;
            }
        }
        for (String name : differing(old.hints.fields, now.hints.fields)) {
            add(Kind.HINT, oldSink, sink, "the hint " + name + " differs").name = name;
        }
    }
}
