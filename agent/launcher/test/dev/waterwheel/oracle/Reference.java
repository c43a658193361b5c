package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes what "from now on" means as a script that runs over the whole input, without any saved state. It is the new script, in
 * which appended rows before the edit get the old filters, watermarks, formats and lookup tables. It sees only the two texts.
 */
final class Reference {
    private final Script before;
    private final Script after;
    private final Changing changing;

    /** Of spans of the new script. */
    private final Map<Span, String> replacements = new LinkedHashMap<>();

    private Reference(Script before, Script after) {
        this.before = before;
        this.after = after;
        changing = new Changing(after);
    }

    static Script fromNowOn(Script before, Script after) {
        Reference reference = new Reference(before, after);
        for (String kind : List.of("CREATE TABLE", "CREATE VIEW", "INSERT INTO")) {
            pair(before.statements(kind), after.statements(kind), statement -> statement.token(1), reference::merge);
        }
        reference.delayNewSources();
        return after.with(reference.replacements);
    }

    /** For a statement that starts empty: it never gets the appended rows that the job has read before the edit. */
    static Script startingEmpty(Script before, Script after) {
        Reference reference = new Reference(before, after);
        for (Span table : after.statements("CREATE TABLE")) {
            if (!reference.changing.rowsOf(table) && reference.wasRead(table)) {
                reference.addOption(table, Reading.FIRST_HALF, InputSource.FirstHalf.NEVER);
            }
        }
        reference.delayNewSources();
        return after.with(reference.replacements);
    }

    private void delayNewSources() {
        for (Span table : after.statements("CREATE TABLE")) {
            if (Script.options(table).containsKey("input") && !wasRead(table)) {
                addOption(table, Reading.FIRST_HALF, InputSource.FirstHalf.AFTER_THE_EDIT);
            }
        }
    }

    /** Under its name, or under one that is no longer read. */
    private boolean wasRead(Span table) {
        String name = table.token(1);
        return sources(before).stream()
                .anyMatch(old -> old.equals(name)
                        || !sources(after).contains(old) && before.storedAs(old).equals(after.storedAs(name)));
    }

    private static Set<String> sources(Script script) {
        return script.statements("INSERT INTO").stream()
                .flatMap(insert -> script.sourcesOf(insert).stream())
                .collect(Collectors.toSet());
    }

    /** Pairs the spans with the same text, then those with the same label, then the most similar ones. */
    private static void pair(
            List<Span> olds, List<Span> news, Function<Span, String> label, BiConsumer<Span, Span> each) {
        List<List<Span>> pairs = new ArrayList<>();
        olds.forEach(old -> news.forEach(now -> pairs.add(List.of(old, now))));
        pairs.sort(Comparator.<List<Span>, Boolean>comparing(
                        pair -> !pair.get(0).tokens().equals(pair.get(1).tokens()))
                .thenComparing(pair -> !label.apply(pair.get(0)).equals(label.apply(pair.get(1))))
                .thenComparing(pair -> distance(pair.get(0), pair.get(1))));
        Set<Span> taken = new HashSet<>();
        for (List<Span> pair : pairs) {
            if (!taken.contains(pair.get(0)) && !taken.contains(pair.get(1))) {
                taken.addAll(pair);
                each.accept(pair.get(0), pair.get(1));
            }
        }
    }

    private static int distance(Span one, Span other) {
        List<String> onlyInOne = new ArrayList<>(one.tokens());
        other.tokens().forEach(onlyInOne::remove);
        return 2 * onlyInOne.size() + other.size() - one.size();
    }

    private void merge(Span oldStatement, Span now) {
        Span old = withNewName(oldStatement, now);
        if (now.token(0).equals("CREATE TABLE")) {
            mergeTables(old, now);
        } else {
            pair(spansOfSelects(old), spansOfSelects(now), select -> "", this::mergeFilters);
        }
    }

    /** The old conditions must compile among the new names. */
    private Span withNewName(Span old, Span now) {
        Set<String> gone = Script.names(old);
        gone.removeAll(Script.names(now));
        Set<String> come = Script.names(now);
        come.removeAll(Script.names(old));
        come.removeAll(Input.FIELDS);
        boolean readsAnotherInput = before.declarations().keySet().containsAll(come)
                && before.statements("CREATE VIEW").stream()
                        .anyMatch(view -> gone.contains(view.token(1)) || come.contains(view.token(1)));
        if (gone.size() != 1 || come.size() != 1 || readsAnotherInput) {
            return old;
        }
        return before.renamed(old, name -> gone.contains(name) ? come.iterator().next() : name)
                .all
                .part(old.from, old.to);
    }

    private static List<Span> spansOfSelects(Span statement) {
        return Select.allIn(statement).stream().map(select -> select.span).collect(Collectors.toList());
    }

    private void mergeTables(Span old, Span now) {
        Map<String, String> options = Script.options(old);
        if (changing.isLookedUpByAppendedRows(now.token(1)) && !options.equals(Script.options(now))) {
            addOption(now, Reading.EARLIER_DATA, Reading.dataOf(options));
        }
        if (changing.rowsOf(now) || !options.containsKey("input")) {
            return;
        }
        if (Reading.readsByName(options) != Reading.readsByName(Script.options(now))) {
            addOption(
                    now,
                    Reading.EARLIER_FIELDS,
                    String.join(",", Reading.readsByName(options) ? Input.FIELDS : storedColumns(old)));
        }
        for (Span was : watermark(old)) {
            for (Span is : watermark(now)) {
                if (!was.tokens().equals(is.tokens())) {
                    replacements.put(is, "CASE WHEN DURING(1, FALSE) THEN " + is + " ELSE " + was + " END");
                }
            }
        }
    }

    private static List<String> storedColumns(Span table) {
        return elements(table)
                .filter(element -> element.size() == 2)
                .map(column -> column.token(0))
                .collect(Collectors.toList());
    }

    private static Stream<Span> elements(Span table) {
        Span columns = table.cutBefore(Set.of("WITH")).get(0);
        return columns.part(3, columns.size() - 1).split(",").stream();
    }

    /** Its expression, if the table has one. */
    private static List<Span> watermark(Span table) {
        return elements(table)
                .filter(element -> element.token(0).equals("WATERMARK FOR"))
                .map(element -> element.part(3, element.size()))
                .collect(Collectors.toList());
    }

    private void addOption(Span table, String key, Object value) {
        replacements.put(table.part(table.size() - 1, table.size() - 1), ", " + Script.option(key, value));
    }

    /** Flink moves each call of {@link During} to the rows whose columns it tests, so in a join each side counts by its own time. */
    private void mergeFilters(Span oldSpan, Span newSpan) {
        Select old = Select.allIn(oldSpan).get(0);
        Select now = Select.allIn(newSpan).get(0);
        for (String keyword : List.of("ON", "WHERE")) {
            List<String> dropped = new ArrayList<>();
            for (Span condition : onlyIn(old, now, keyword)) {
                dropped.add("DURING(1, " + condition + ")");
            }
            for (Select view : viewsOnlyIn(before, old, now)) {
                onlyIn(view, now, keyword).forEach(condition -> dropped.add("DURING(1, " + condition + ")"));
            }
            List<Span> added = new ArrayList<>(onlyIn(now, old, keyword));
            viewsOnlyIn(after, now, old).forEach(view -> added.addAll(onlyIn(view, old, keyword)));
            for (Span condition : added) {
                replacements.put(condition, "DURING(2, " + condition + ")");
            }
            if (!dropped.isEmpty()) {
                String start = now.clauses(keyword).isEmpty() ? keyword : "AND";
                replacements.put(now.endOf(keyword), start + " " + String.join(" AND ", dropped));
            }
        }
    }

    /** The queries of the views that one SELECT reads, where the other reads the view's own input. */
    private static List<Select> viewsOnlyIn(Script script, Select one, Select other) {
        return script.statements("CREATE VIEW").stream()
                .filter(view -> reads(one, view.token(1)) && !reads(other, view.token(1)))
                .map(view -> Select.allIn(view).get(0))
                .filter(query -> query.inputs().stream().allMatch(input -> reads(other, input.token(0))))
                .collect(Collectors.toList());
    }

    private static boolean reads(Select select, String name) {
        return select.inputs().stream().anyMatch(input -> input.has(name));
    }

    /** The conditions on appended rows that one SELECT has and the other lacks. */
    private List<Span> onlyIn(Select one, Select other, String keyword) {
        Set<String> others =
                conditions(other, keyword).stream().map(Span::toString).collect(Collectors.toSet());
        return conditions(one, keyword).stream()
                .filter(condition -> !others.contains(condition.toString()))
                .filter(condition -> changing.testsAppendedRows(one, keyword, condition))
                .collect(Collectors.toList());
    }

    private static List<Span> conditions(Select select, String keyword) {
        return select.clauses(keyword).stream()
                .flatMap(clause -> Select.conjuncts(clause).stream())
                .collect(Collectors.toList());
    }
}
