package dev.waterwheel.sql.tree;

import static dev.waterwheel.sql.tree.Difference.Kind.CLAUSE;
import static dev.waterwheel.sql.tree.Difference.Kind.EARLIER_FILTER;
import static dev.waterwheel.sql.tree.Difference.Kind.FILTER;
import static dev.waterwheel.sql.tree.Difference.Kind.HINT;
import static dev.waterwheel.sql.tree.Difference.Kind.LOOKUP;
import static dev.waterwheel.sql.tree.Difference.Kind.NEW_STATEMENT;
import static dev.waterwheel.sql.tree.Difference.Kind.REMOVED_STATEMENT;
import static dev.waterwheel.sql.tree.Difference.Kind.RESULT;
import static dev.waterwheel.sql.tree.Difference.Kind.SETTING;
import static dev.waterwheel.sql.tree.Difference.Kind.SINK;
import static dev.waterwheel.sql.tree.Difference.Kind.SOURCE;
import static dev.waterwheel.sql.tree.Difference.Kind.STRUCTURE;
import static dev.waterwheel.sql.tree.Difference.Kind.WATERMARK;
import static dev.waterwheel.sql.tree.Difference.Meaning.AS_IF;
import static dev.waterwheel.sql.tree.Difference.Meaning.FROM_NOW_ON;
import static dev.waterwheel.sql.tree.Difference.Meaning.NOT_KNOWN;

import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.tree.Difference.Kind;
import dev.waterwheel.sql.tree.Difference.Meaning;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All differences with which state is kept. The first rule whose conditions hold claims one. docs/sql.md lists them by name. */
final class Rules {
    private static final String NEVER_TAKEN_BACK =
            "these rows can change, so rows would be taken back that never passed it, or be left behind";
    private static final String FOLDED =
            "Flink has moved the filter's value into a key or a result, so old rows would count for the new value";
    private static final String NO_KEY = "the table has no key, so it could not find the rows that it has";
    private static final String OTHER_KEY = "the table could not find the rows that it has by their new key";
    private static final String OTHER_DATA = "its position may point into other data";
    private static final String OTHER_TYPE = "Flink restores state only with the types that it was saved with";
    private static final String BY_POSITION =
            "its format reads columns by their position, or is not known to read them by name";
    private static final String TOO_MANY_FIELDS = "its format cannot read a record that has more fields than the table";
    private static final String READ_IN_ANOTHER_WAY =
            "a changed row would be read in another way than when it was added";

    /** Operators that never look at a watermark. */
    private static final String TIMELESS =
            "(Global|Incremental)?GroupAggregate|Join|MultiJoin|Rank|(Sort)?Limit|ChangelogNormalize|Sink";
    /** These save their watermark, or treat a late row as any other. So it does no harm if the watermark goes back. */
    private static final String SAFE_IN_TIME =
            TIMELESS + "|(Global)?WindowAggregate|WindowRank|WindowDeduplicate|IntervalJoin|TemporalJoin|Deduplicate";

    static final List<Rule> ALL = Stream.of(ofAnyPart(), ofSources(), ofSinks(), ofQueries(), ofSettings())
            .flatMap(List::stream)
            .collect(Collectors.toList());

    private Rules() {}

    static void claim(Difference difference) {
        difference.meaning = Meaning.REFUSED;
        difference.reason = "";
        for (Rule rule : ALL) {
            if (rule.isAbout(difference)) {
                Optional<String> obstacle = rule.obstacle(difference);
                if (obstacle.isEmpty()) {
                    difference.meaning = rule.meaning;
                    difference.reason = rule.name;
                    return;
                }
                difference.reason = difference.reason.isEmpty() ? obstacle.get() : difference.reason;
            }
        }
    }

    private static List<Rule> ofAnyPart() {
        return List.of(
                new Rule("unchanged SQL", AS_IF, Kind.values()).when(Rules::followsFromTheSameText),
                new Rule("another name", AS_IF, SOURCE, LOOKUP, SINK)
                        .when(d -> d.old.identity.equals(d.now.identity))
                        .when(d -> d.name.equals("name")
                                || d.name.equals(Option.PLACE)
                                        && !Option.valueIn(d.now.table, "path").isEmpty()),
                new Rule("when a watermark advances", FROM_NOW_ON, SOURCE, SETTING)
                        .when(d -> d.isOption(Option.OF_WATERMARKS)
                                || Option.OF_WATERMARKS.matcher(d.name).matches())
                        .when(Rules::dependsOnWatermarks),
                new Rule("login and speed", AS_IF, SOURCE, LOOKUP, SINK)
                        .when(d -> d.kind == SINK || !d.isOption(OptionRole.CHOOSES_ROWS))
                        .when(d -> d.isOption(OptionRole.LOGIN_OR_SPEED)
                                || d.isOption(OptionRole.WRITING)
                                || d.kind != SINK && d.isOption(OptionRole.READING)),
                new Rule("a new INSERT over sources of its own", AS_IF, NEW_STATEMENT)
                        .when(d -> Collections.disjoint(d.sources(), d.insert().optimized.continuing)),
                new Rule("a new INSERT", FROM_NOW_ON, NEW_STATEMENT),
                new Rule("one INSERT less", FROM_NOW_ON, REMOVED_STATEMENT));
    }

    private static List<Rule> ofSources() {
        return List.of(
                new Rule("columns that are read by name", AS_IF, SOURCE, LOOKUP)
                        .when(d -> d.isOfColumns() && isRead(d, Option::isReadByName))
                        .needs(Rules::keepsTheTypesInState, OTHER_TYPE),
                ofLastColumns("columns after those that are read", AS_IF).when(d -> !skipsOtherRecords(d)),
                ofLastColumns("columns of a table that skips bad records", FROM_NOW_ON)
                        .needs(d -> d.old.onlyAppends() && d.now.onlyAppends(), READ_IN_ANOTHER_WAY),
                new Rule("another address of the same system", AS_IF, SOURCE).when(d -> d.isOption(OptionRole.ADDRESS)),
                new Rule("the decoder of a source that has read no row", AS_IF, SOURCE)
                        .when(d -> d.isOption(OptionRole.DECODER))
                        .when(d -> Collections.disjoint(d.sources(), d.insert().optimized.underWay)),
                new Rule("another interval for watching files", AS_IF, SOURCE)
                        .when(d -> d.isOption(OptionRole.WATCHING))
                        .needs(
                                d -> d.old.table.fields.containsKey(d.name) && d.now.table.fields.containsKey(d.name),
                                "only a source that watches its directory remembers the files that it has read"),
                new Rule("one more part of a source", FROM_NOW_ON, SOURCE)
                        .when(d -> d.isOption(OptionRole.PARTS))
                        .needs(d -> Option.readsAllOf(d.old.table, d.now.table), OTHER_DATA),
                new Rule("an option that changes without an edit", NOT_KNOWN, SOURCE, LOOKUP)
                        .when(d -> d.name.startsWith(Option.PROPERTY)
                                || !d.edit.comparison.edited
                                        && !Option.keyOf(d.name).isEmpty())
                        .needs(d -> !d.isOption(OptionRole.PATTERN_OF_PARTS), OTHER_DATA),
                new Rule("where a source begins and ends", FROM_NOW_ON, SOURCE)
                        .when(d -> d.isOption(OptionRole.LATER_ROWS)),
                new Rule("the format of appended rows", FROM_NOW_ON, SOURCE)
                        .when(Rules::isOfTheFormat)
                        .needs(d -> d.old.onlyAppends() && d.now.onlyAppends(), READ_IN_ANOTHER_WAY),
                new Rule("a lookup for appended rows", FROM_NOW_ON, LOOKUP)
                        .needs(Rules::keepsTheTypesInState, OTHER_TYPE)
                        .needs(
                                d -> d.edit.appends(d.old, d.now),
                                "these rows can change, so a row would be taken back with another answer than it got"));
    }

    private static Rule ofLastColumns(String name, Meaning meaning) {
        return new Rule(name, meaning, SOURCE, LOOKUP)
                .when(Difference::isOfColumns)
                .needs(Rules::keepsTheTypesInState, OTHER_TYPE)
                .needs(Rules::keepsItsPositions, BY_POSITION)
                .needs(
                        d -> physicalColumns(d.now).size()
                                >= physicalColumns(d.old).size(),
                        TOO_MANY_FIELDS);
    }

    private static List<Rule> ofSinks() {
        return List.of(
                new Rule("a sink that is checked at the start", AS_IF, SINK).when(d -> d.insert().optimized.standIn),
                new Rule("an option of a sink that changes no row", AS_IF, SINK)
                        .when(d -> d.isOption(OptionRole.NOT_OF_WRITTEN_ROWS)
                                || !d.edit.comparison.edited
                                        && !Option.keyOf(d.name).isEmpty()),
                new Rule("the length of a text in a sink", AS_IF, SINK)
                        .when(d -> d.isOfALength() && !cutsTexts(d.edit.comparison))
                        .needs(d -> !d.insert().materialized, OTHER_TYPE),
                new Rule("the sink of appended rows", FROM_NOW_ON, SINK, RESULT).when(d -> d.edit.appends()),
                new Rule("another table with a key", FROM_NOW_ON, SINK)
                        .when(d ->
                                d.name.equals("name") || d.isOption(OptionRole.DESTINATION) || d.isOption("value\\..*"))
                        .needs(Rules::hasAKey, NO_KEY),
                new Rule("columns outside the key", FROM_NOW_ON, SINK, RESULT)
                        .when(d -> d.kind == RESULT || d.isOfColumns())
                        .needs(Rules::hasAKey, NO_KEY)
                        .needs(Rules::keepsItsKey, OTHER_KEY)
                        .needs(
                                d -> d.kind == SINK || !d.insert().materialized,
                                "Flink holds the table's rows in state, as they were written"));
    }

    private static List<Rule> ofQueries() {
        return List.of(
                new Rule("a watermark that nothing waits for", AS_IF, WATERMARK).when(d -> !dependsOnWatermarks(d)),
                new Rule("a watermark's delay", FROM_NOW_ON, WATERMARK)
                        .needs(d -> timeOf(d.old).equals(timeOf(d.now)), "event time would come from another column")
                        .needs(
                                d -> isNoLonger(d) || allOperatorsAre(d, SAFE_IN_TIME),
                                "event time would go back, and results that are final would be written again"),
                new Rule("appended rows that no state has", FROM_NOW_ON, STRUCTURE, CLAUSE, FILTER, SOURCE)
                        .when(d -> d.edit.appends() && !d.old.reachesState() && !d.now.reachesState())
                        .when(d ->
                                d.kind == STRUCTURE ? d.keepsItsHolders : !d.concernsAPosition() && isOutsideState(d)),
                new Rule("columns that only a new INSERT reads", AS_IF, SOURCE)
                        .when(d -> d.edit.old == null && !d.concernsAPosition()),
                new Rule("a filter on appended rows", FROM_NOW_ON, FILTER)
                        .when(d -> !d.now.is(Operation.SUBQUERY)
                                && changed(d).noneMatch(condition -> condition.readsOuterRow))
                        .needs(d -> d.edit.appends(d.old, d.now), NEVER_TAKEN_BACK)
                        .needs(
                                Rules::staysAboveTotals,
                                "Flink moves it before the state, whose totals would then be partial")
                        .needs(
                                Rules::tellsItsReadsApart,
                                "the job reads these rows more than once, so old rows could end on the wrong side")
                        .needs(d -> columnsOf(d).stream().allMatch(column -> onlyDropRows(column, d)), FOLDED),
                new Rule("a filter that only drops rows", AS_IF, EARLIER_FILTER)
                        .needs(d -> refilteredColumns(d).allMatch(column -> onlyDropRows(column, d)), FOLDED));
    }

    private static List<Rule> ofSettings() {
        return List.of(
                new Rule("settings and hints for speed", AS_IF, SETTING, HINT)
                        .when(d -> Option.SETTING_FOR_SPEED.matcher(d.name).matches()
                                || d.name.matches("ALIAS|OPTIONS|BROADCAST|SHUFFLE_HASH|SHUFFLE_MERGE|NEST_LOOP")),
                new Rule("a setting that nothing depends on", AS_IF, SETTING, HINT)
                        .when(d -> isTtl(d)
                                ? d.insert().optimized.operators.isEmpty()
                                : isTraced(d) && !dependsOn(d.name, valuesOf(d.now.all()))),
                new Rule("a TTL", FROM_NOW_ON, SETTING, HINT).when(Rules::isTtl),
                new Rule("retries of a lookup for appended rows", FROM_NOW_ON, HINT)
                        .when(d -> d.name.equals("LOOKUP"))
                        .when(d -> d.now.all()
                                .filter(operation -> operation.asker() != null)
                                .allMatch(Operation::onlyAppends)),
                new Rule("a time zone or a function that only results depend on", FROM_NOW_ON, SETTING)
                        .when(Rules::isTraced)
                        .needs(d -> onlyResultsDependOn(d.name, d.edit), "old and new values would be mixed"),
                new Rule("a setting for appended rows without state", FROM_NOW_ON, SETTING, HINT)
                        .when(d -> d.edit.appends())
                        .when(d -> d.insert().optimized.operators.isEmpty()
                                || d.name.matches("table\\.exec\\.sink\\..*-enforcer")));
    }

    /** Another Flink can describe the same text in another way, and a catalog can have more columns by now. */
    private static boolean followsFromTheSameText(Difference d) {
        boolean canBeSet = d.kind == SETTING
                || d.name.equals(Option.PLACE)
                || !Option.keyOf(d.name).isEmpty();
        boolean followsFromOptions = d.name.equals(Option.CHANGES) && d.edit.comparison.edited;
        return d.edit.comparison.sameQueries && !canBeSet && !followsFromOptions;
    }

    private static boolean isRead(Difference d, Predicate<Node> way) {
        return way.test(d.old.table) && way.test(d.now.table);
    }

    /** Whether all columns are the same, up to the last one that the old statement reads. */
    private static boolean keepsItsPositions(Difference d) {
        List<String> before = physicalColumns(d.old);
        List<String> after = physicalColumns(d.now);
        int read = isRead(d, Option::isReadInOrder) ? 0 : Math.max(before.size(), after.size());
        List<String> used =
                new ArrayList<>(List.of(d.old.table.field("PRIMARY KEY").split(", ")));
        d.old.read.forEach(column -> used.add(column.field("path")));
        for (String column : used) {
            for (int i = read; i < before.size(); i++) {
                read = Value.overlap(before.get(i), column) ? i + 1 : read;
            }
        }
        return read <= Math.min(before.size(), after.size())
                && before.subList(0, read).equals(after.subList(0, read))
                && before.subList(0, read).stream().allMatch(name -> d.hasTheSameButForLengths(Option.COLUMN + name));
    }

    private static List<String> physicalColumns(Operation scan) {
        return List.of(scan.table.field(Option.COLUMNS).split("\n"));
    }

    /** Columns that nothing reads still decide which records a format takes for bad ones. */
    private static boolean skipsOtherRecords(Difference d) {
        boolean hasTheSameFields = hasTheSame(d, Option.COLUMNS)
                && physicalColumns(d.now).stream().allMatch(name -> d.hasTheSameButForLengths(Option.COLUMN + name));
        return !hasTheSameFields
                && d.now.table.fields.keySet().stream().anyMatch(field -> field.endsWith("ignore-parse-errors"));
    }

    /** A length changes no value. Whether an operator has it in the type of its state, only the optimized plan shows. */
    private static boolean keepsTheTypesInState(Difference d) {
        if (!d.isOfALength() || !d.insert().optimized.losesState) {
            return true;
        }
        String column = d.name.substring(Option.COLUMN.length());
        return d.old.read.stream().noneMatch(read -> Value.overlap(column, read.field("path")));
    }

    private static boolean cutsTexts(Comparison comparison) {
        return Stream.of(comparison.before, comparison.after)
                .anyMatch(tree -> tree.settings.fields.containsKey("table.exec.sink.type-length-enforcer"));
    }

    /** An operator can wait for a watermark. An expression can ask for it, and so can a function that takes a table. */
    private static boolean dependsOnWatermarks(Difference d) {
        return !allOperatorsAre(d, TIMELESS)
                || calls(d.edit.sink, Value.FUNCTION + "CURRENT_WATERMARK")
                || d.edit.sink
                        .all()
                        .anyMatch(operation -> operation.is("LogicalTableFunctionScan") && operation.holdsState);
    }

    /** A computed column is known by a digest, which another release makes in another way. So it stands for all of them. */
    private static Stream<String> refilteredColumns(Difference d) {
        if (d.name.contains(".")) {
            return Stream.of(d.name);
        }
        return valuesOf(d.now.all())
                .flatMap(value -> value.columns.keySet().stream())
                .filter(column -> !column.contains("."))
                .distinct();
    }

    private static boolean hasTheSame(Difference d, String field) {
        return d.old.table.field(field).equals(d.now.table.field(field));
    }

    /** A source of files has its place within each file in state, so its format stays. */
    private static boolean isOfTheFormat(Difference d) {
        boolean ofFiles = Option.connectorOf(d.now.table).has(Trait.DIRECTORY);
        boolean ofItsFormat = Stream.of(d.old.table, d.now.table)
                .anyMatch(table -> Option.keyOf(d.name).startsWith(Option.valueIn(table, "format") + "."));
        return ofItsFormat || d.isOption("(key|value)\\..*") || d.isOption("format") && !ofFiles;
    }

    private static boolean hasAKey(Difference d) {
        return d.edit.old.key != null && d.edit.now.key != null;
    }

    /** Whether each column of the key has its value, name and type. */
    private static boolean keepsItsKey(Difference d) {
        String names = d.now.table.field("PRIMARY KEY");
        return keyOf(d.edit.old, d.old).equals(keyOf(d.edit.now, d.now))
                && hasTheSame(d, "PRIMARY KEY")
                && Stream.of(names.split(", ")).allMatch(name -> hasTheSame(d, Option.COLUMN + name));
    }

    private static List<Value> keyOf(Tree.Insert insert, Operation sink) {
        return insert.key.stream().map(sink.uses.get(Operation.RESULT)::get).collect(Collectors.toList());
    }

    private static boolean allOperatorsAre(Difference d, String kinds) {
        return d.insert().optimized.operators.stream().allMatch(kind -> kind.matches(kinds));
    }

    private static Optional<Value> timeOf(Operation scan) {
        return scan.uses.getOrDefault(Operation.WATERMARK, List.of()).stream().findFirst();
    }

    private static boolean isNoLonger(Difference d) {
        return delayOf(d.now) >= 0 && delayOf(d.now) <= delayOf(d.old);
    }

    /** In milliseconds; -1: the watermark is no time minus an interval. */
    private static long delayOf(Operation scan) {
        Value time = scan.uses.get(Operation.WATERMARK).get(0);
        Value watermark = scan.uses.get(Operation.WATERMARK).get(1);
        if (!watermark.function().equals("-") || !watermark.operands.get(0).equals(time)) {
            return watermark.equals(time) ? 0 : -1;
        }
        String millis = watermark.operands.get(1).field(Value.MILLIS);
        return millis.isEmpty() ? -1 : Long.parseLong(millis);
    }

    /** A filter can move into any state below it. */
    private static boolean isOutsideState(Difference d) {
        return d.kind == FILTER ? d.now.holders().count() == 0 : !d.now.holdsState;
    }

    private static Stream<Value> changed(Difference filter) {
        return Stream.concat(filter.gone.stream(), filter.added.stream());
    }

    static Set<String> columnsOf(Difference filter) {
        return changed(filter)
                .flatMap(condition -> condition.columns.keySet().stream())
                .collect(Collectors.toSet());
    }

    private static boolean staysAboveTotals(Difference d) {
        return d.gone.stream().allMatch(condition -> Filters.staysAboveTotals(condition, d.old))
                && d.added.stream().allMatch(condition -> Filters.staysAboveTotals(condition, d.now));
    }

    /** Two reads of one table differ only by their filters. If both change, the reads can have changed places. */
    private static boolean tellsItsReadsApart(Difference d) {
        return d.edit.comparison
                .around(d.edit)
                .filter(other -> other.kind == FILTER && other.now.outline().equals(d.now.outline()))
                .allMatch(other -> changeAlike(d, other)
                        || keepsAConditionOfItsOwn(d, other) && keepsAConditionOfItsOwn(other, d));
    }

    private static boolean changeAlike(Difference one, Difference other) {
        return Set.copyOf(one.gone).equals(Set.copyOf(other.gone))
                && Set.copyOf(one.added).equals(Set.copyOf(other.added));
    }

    private static boolean keepsAConditionOfItsOwn(Difference one, Difference other) {
        return one.old.filters.keySet().stream()
                .filter(one.now.filters::containsKey)
                .anyMatch(kept -> !other.old.filters.containsKey(kept) && !other.now.filters.containsKey(kept));
    }

    private static boolean onlyDropRows(String column, Difference d) {
        return Filters.onlyDropRows(column, d.edit.sink, d.insert().optimized);
    }

    private static boolean isTtl(Difference d) {
        return d.name.matches("table\\.exec\\.state\\.ttl|STATE_TTL");
    }

    /** Whether each value tells if it depends on the setting. */
    private static boolean isTraced(Difference d) {
        return d.name.equals(Value.TIME_ZONE) || d.name.startsWith(Value.FUNCTION);
    }

    private static Stream<Value> valuesOf(Stream<Operation> operations) {
        return operations.flatMap(operation -> Stream.concat(
                operation.uses.values().stream().flatMap(Collection::stream), operation.filters.keySet().stream()));
    }

    static boolean calls(Operation sink, String function) {
        return dependsOn(function, valuesOf(sink.all()));
    }

    private static boolean dependsOn(String setting, Stream<Value> values) {
        return values.anyMatch(value -> value.depends.contains(setting));
    }

    /** Whether no state, no filter on changing rows and nothing by which the sink finds its rows depends on a setting. */
    static boolean onlyResultsDependOn(String setting, Edit edit) {
        List<Value> lasting = new ArrayList<>();
        List<Value> results = edit.sink.uses.get(Operation.RESULT);
        edit.sink.inputs.get(0).all().forEach(operation -> {
            if (operation.holdsState || operation.reachesState() || !edit.appends()) {
                operation.uses.values().forEach(lasting::addAll);
            }
            lasting.addAll(operation.onlyAppends() ? List.of() : operation.filters.keySet());
            if (operation.holdsState && !operation.is(Operation.AGGREGATE)) {
                lasting.addAll(results); // Flink can compute them before it holds the rows
            }
        });
        if (!edit.appends()) {
            lasting.addAll(edit.now.key == null || edit.now.materialized ? results : keyOf(edit.now, edit.sink));
        }
        return !dependsOn(setting, lasting.stream());
    }
}
