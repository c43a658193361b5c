package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.PlannerMembers.FILTER_CONDITION;
import static dev.waterwheel.internals.PlannerMembers.GENERATES_UPDATE_BEFORE;
import static dev.waterwheel.internals.PlannerMembers.INPUT_CHANGES;
import static dev.waterwheel.internals.PlannerMembers.INPUT_UPSERT_KEY;
import static dev.waterwheel.internals.PlannerMembers.LEFT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.RIGHT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.SINK_CONNECTOR;
import static dev.waterwheel.internals.PlannerMembers.SINK_SPEC;
import static dev.waterwheel.internals.PlannerMembers.STATES_OF_NODE;
import static dev.waterwheel.internals.PlannerMembers.STATE_TTL;
import static dev.waterwheel.internals.PlannerMembers.UNIQUE_KEYS;

import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Settings;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.tree.Option;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;

/** Describes the sources, sinks and operators with state of a planned job, each with its {@link Premises}. */
public final class Steps {
    /** These clean up by their own timers, so a TTL does not change how their state is written. */
    private static final Pattern WITHOUT_TTL =
            Pattern.compile(".*Window.*|IntervalJoin|TemporalJoin|TemporalSort|Match");

    private static final Pattern AGGREGATE_FUNCTION = Pattern.compile("\\w+\\((?:DISTINCT )?");
    private static final String ALWAYS_HOLDS_ROWS = "table.exec.deduplicate.insert-update-after-sensitive-enabled";

    private final Settings settings;
    private final List<Plan.Step> steps;
    private final Map<Flow, Integer> numbers = new HashMap<>();

    public Steps(Settings settings, List<Plan.Step> steps) {
        this.settings = settings;
        this.steps = steps;
    }

    /** Adds a node after its inputs, and returns its number. Takes the tables that its rows reach. */
    public int add(Flow flow, Set<String> tables) {
        Plan.Step step = new Plan.Step();
        step.tables = tables;
        step.sink = flow.step.kind.equals("Sink");
        step.label = flow.step.label();
        step.flow = flow;
        for (Flow input : flow.inputs) {
            step.changesFrom.add(
                    input.changing
                            ? input.holders().map(numbers::get).collect(Collectors.toCollection(TreeSet::new))
                            : Set.of());
        }
        if (flow.step.kind.equals("TableSourceScan")) {
            describeSource(flow, step);
        } else if (step.sink) {
            describeSink(flow, step);
        } else {
            describeOperator(flow, step);
        }
        numbers.put(flow, steps.size());
        steps.add(step);
        return numbers.get(flow);
    }

    private void describeSource(Flow flow, Plan.Step step) {
        step.options = Tables.options(flow.step.table);
        step.shape = step.options.getOrDefault("connector", "");
        OptionRole.ADDRESS
                .selectFrom(step.options)
                .forEach((key, value) -> step.premises.put(
                        Premises.OPTION + key, Digests.digest(String.join(",", Option.members(value)))));
    }

    /** Rows that are only appended stay in a table as they were written, so their sink takes nothing for granted. */
    private void describeSink(Flow flow, Plan.Step step) {
        Lineage input = flow.inputs.get(0).step;
        int[] primaryKey = flow.step.table.getResolvedSchema().getPrimaryKeyIndexes();
        step.takesAnyChange = keyOf(flow) != null;
        step.replacesRows = Tables.keepsNoRows(flow.step.table) || primaryKey.length > 0 && takesUpserts(flow);
        describeFilters(flow, step);
        if (flow.holdsState) {
            step.shape = Digests.digest(types(input), primaryKey);
            describeTtl(flow, step);
        }
    }

    /** A key alone does not tell: a sink of files has one, and appends. */
    private static boolean takesUpserts(Flow sink) {
        DynamicTableSink connector = SINK_CONNECTOR.get(SINK_SPEC.ofAny(sink.step.node));
        try {
            ChangelogMode taken = connector.getChangelogMode(ChangelogMode.upsert());
            return taken.contains(RowKind.UPDATE_AFTER) && !taken.contains(RowKind.UPDATE_BEFORE);
        } catch (RuntimeException e) { // its way to say no
            return false;
        }
    }

    /** The columns by which a sink replaces its rows; null: it is told whole rows to take back. */
    public static List<Integer> keyOf(Flow sink) {
        int[] key = sink.step.table.getResolvedSchema().getPrimaryKeyIndexes();
        boolean upserts = key.length > 0
                && !INPUT_CHANGES.<ChangelogMode>get(sink.step.node).contains(RowKind.UPDATE_BEFORE);
        if (!upserts && !sink.holdsState && !Tables.keepsNoRows(sink.step.table)) {
            return null;
        }
        key = key.length > 0 ? key : INPUT_UPSERT_KEY.get(sink.step.node);
        return Arrays.stream(key == null ? new int[0] : key).boxed().collect(Collectors.toList());
    }

    /** Whether Flink knows that the query has at most one row for each key of its sink. */
    public static boolean keyIsUnique(Flow sink) {
        int[] unique = INPUT_UPSERT_KEY.get(sink.step.node);
        Set<Integer> key = Arrays.stream(sink.step.table.getResolvedSchema().getPrimaryKeyIndexes())
                .boxed()
                .collect(Collectors.toSet());
        return unique != null && unique.length > 0 && Arrays.stream(unique).allMatch(key::contains);
    }

    private void describeOperator(Flow flow, Plan.Step step) {
        Lineage node = flow.step;
        describeFilters(flow, step);
        describeTtl(flow, step);
        if (FILTER_CONDITION.ofAny(node.node) != null) { // it holds only the rows that pass
            step.premises.put(Premises.CHANGES, Premises.FILTERED);
        } else if (node.kind.equals("Deduplicate") && settings.effective.containsKey(ALWAYS_HOLDS_ROWS)) {
            step.premises.put(Premises.CHANGES, String.valueOf(GENERATES_UPDATE_BEFORE.<Object>get(node.node)));
        }
        if (node.isAggregate()) {
            List<String> functions = AGGREGATE_FUNCTION
                    .matcher(node.attribute("select"))
                    .results()
                    .map(call -> call.group())
                    .collect(Collectors.toList());
            step.shape = Digests.digest(node.kind, types(node), functions);
        } else {
            step.shape = Digests.digest(
                    node.kind,
                    flow.inputs.stream().map(input -> types(input.step)).toArray(),
                    keysOf(node));
            flow.inputs.forEach(input ->
                    input.step.type.getFieldNames().forEach(name -> step.fields.add(name.contains("$") ? "" : name)));
        }
    }

    private static Object[] keysOf(Lineage node) {
        return new Object[] {
            UNIQUE_KEYS.ofAny(node.node), LEFT_KEYS.ofAny(node.joinSpec()), RIGHT_KEYS.ofAny(node.joinSpec())
        };
    }

    private static List<String> types(Lineage node) {
        List<String> types = new ArrayList<>();
        for (LogicalType type : node.type.getChildren()) {
            types.add(type.copy(true).asSummaryString());
        }
        return types;
    }

    private static void describeFilters(Flow flow, Plan.Step step) {
        if (!flow.filtersOnChanges.isEmpty()) {
            step.premises.put(Premises.FILTER, Digests.digest(flow.filtersOnChanges));
        }
    }

    private void describeTtl(Flow flow, Plan.Step step) {
        List<?> states = STATES_OF_NODE.ofAny(flow.step.node);
        List<Duration> ttls = states == null
                ? List.of(WITHOUT_TTL.matcher(flow.step.kind).matches() ? Duration.ZERO : settings.ttl)
                : states.stream().map(state -> STATE_TTL.<Duration>get(state)).collect(Collectors.toList());
        if (!ttls.stream().allMatch(Duration::isZero)) {
            step.premises.put(
                    Premises.TTL,
                    ttls.stream().map(ttl -> ttl.isZero() ? "off" : "on").collect(Collectors.joining(",")));
        }
    }
}
