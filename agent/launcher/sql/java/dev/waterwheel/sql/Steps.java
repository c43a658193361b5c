package dev.waterwheel.sql;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.types.RowKind;

/** Describes the sources, sinks and operators with state of a planned job, each with its premises. */
final class Steps {
    /** The premise about changes of a normalizer that has a filter. */
    static final String FILTERED = "filtered";

    /** These clean up by their own timers, so a TTL does not change how their state is written. */
    private static final Pattern WITHOUT_TTL =
            Pattern.compile(".*Window.*|IntervalJoin|TemporalJoin|TemporalSort|Match");

    private static final Pattern AGGREGATE_FUNCTION = Pattern.compile("\\w+\\((?:DISTINCT )?");
    private static final String ALWAYS_HOLDS_ROWS = "table.exec.deduplicate.insert-update-after-sensitive-enabled";

    private final Session session;
    private final Settings settings;
    private final List<Plan.Step> steps;
    private final Map<Flow, Integer> numbers = new HashMap<>();

    Steps(Session session, Settings settings, List<Plan.Step> steps) {
        this.session = session;
        this.settings = settings;
        this.steps = steps;
    }

    /** Adds a node after its inputs, and returns its number. Takes the tables that its rows reach, and the sinks of each one's statements. */
    int add(Flow flow, Set<String> tables, Map<Usage, List<Flow>> statements) {
        Plan.Step step = new Plan.Step();
        step.tables = tables;
        step.sink = flow.step.kind.equals("Sink");
        step.label = flow.step.label();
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
            describeOperator(flow, step, statements);
        }
        numbers.put(flow, steps.size());
        steps.add(step);
        return numbers.get(flow);
    }

    private void describeSource(Flow flow, Plan.Step step) {
        step.options = Tables.options(flow.step.table);
        step.shape = step.options.getOrDefault("connector", "");
        Map<String, String> counting = SourceOptions.counting(step.options, flow.changing);
        if (!step.options.containsKey("connector")) {
            counting.putAll(SourceOptions.ofCatalog(
                    session.optionsOfCatalog(flow.step.table.getIdentifier().getCatalogName())));
            if (Tables.locations(flow.step.table).isEmpty()) {
                counting.put(
                        "table", flow.step.table.getIdentifier().toObjectPath().getFullName());
            }
        }
        counting.forEach((key, value) -> step.premises.put(Premise.OPTION.key(key), Plan.digest(value)));
        if (flow.changing) {
            boolean upserts = !Retractions.changesOfSource(flow.step).contains(RowKind.UPDATE_BEFORE);
            step.premises.put(Premise.CHANGES.key(), upserts ? "upserts" : "retractions");
        }
    }

    /** Rows that are only appended stay in a table as they were written, so their sink takes nothing for granted. */
    private void describeSink(Flow flow, Plan.Step step) {
        if (!flow.readsChanges() && !flow.holdsState) {
            return;
        }
        Lineage input = flow.inputs.get(0).step;
        int[] primaryKey = flow.step.table.getResolvedSchema().getPrimaryKeyIndexes();
        boolean upserts = primaryKey.length > 0
                && !Reflect.<ChangelogMode>field(flow.step.node, "inputChangelogMode")
                        .contains(RowKind.UPDATE_BEFORE);
        boolean keepsNoTable = Set.of("print", "blackhole")
                .contains(Tables.options(flow.step.table).getOrDefault("connector", ""));
        step.takesAnyChange = upserts || keepsNoTable || flow.holdsState;
        int[] key = primaryKey.length > 0 ? primaryKey : Reflect.field(flow.step.node, "inputUpsertKey");
        IntStream finding = step.takesAnyChange
                ? Arrays.stream(key == null ? new int[0] : key)
                : IntStream.range(0, input.columns.size());
        Set<String> columns = finding.filter(i -> i < input.columns.size())
                .mapToObj(input.columns::get)
                .collect(Collectors.toCollection(TreeSet::new));
        step.premises.put(
                Premise.OUTPUT.key(),
                Plan.digest(columns, flow.holdsState, step.takesAnyChange ? "" : Tables.locations(flow.step.table)));
        describeComputation(flow, step);
        if (flow.holdsState) {
            step.shape = Plan.digest(types(input), primaryKey);
            describeTtl(flow, step);
        }
    }

    private void describeOperator(Flow flow, Plan.Step step, Map<Usage, List<Flow>> statements) {
        Lineage node = flow.step;
        describeComputation(flow, step);
        describeTtl(flow, step);
        flow.filters.stream()
                .collect(Collectors.groupingBy(
                        Filter::subject,
                        Collectors.mapping(filter -> filter.text, Collectors.toCollection(TreeSet::new))))
                .forEach((subject, texts) -> step.filters.put(subject, Plan.digest(texts)));
        Map<String, Set<String>> conditions = new TreeMap<>();
        statements.forEach((usage, sinks) -> {
            flow.filters.stream()
                    .filter(filter -> usage.dependsOn(filter, flow, sinks))
                    .forEach(filter -> conditions
                            .computeIfAbsent(filter.subject(), subject -> new TreeSet<>())
                            .add(filter.text));
            usage.constants.forEach(constant -> conditions
                    .computeIfAbsent("a constant column", subject -> new TreeSet<>())
                    .add(constant));
        });
        conditions.forEach((subject, texts) -> step.premises.put(Premise.CONSTANT.key(subject), Plan.digest(texts)));
        if (Reflect.field(node.node, "filterCondition") != null) { // it holds only the rows that pass
            step.premises.put(Premise.CHANGES.key(), FILTERED);
        } else if (node.kind.equals("Deduplicate") && settings.meaningful.containsKey(ALWAYS_HOLDS_ROWS)) {
            step.premises.put(
                    Premise.CHANGES.key(), String.valueOf(Reflect.<Object>field(node.node, "generateUpdateBefore")));
        }
        if (node.isAggregate()) {
            List<String> functions = AGGREGATE_FUNCTION
                    .matcher(node.attribute("select"))
                    .results()
                    .map(call -> call.group())
                    .collect(Collectors.toList());
            step.shape = Plan.digest(node.kind, types(node), functions);
        } else {
            step.shape = Plan.digest(
                    node.kind,
                    flow.inputs.stream().map(input -> types(input.step)).toArray(),
                    keysOf(node));
            flow.inputs.forEach(input ->
                    input.step.type.getFieldNames().forEach(name -> step.fields.add(name.contains("$") ? "" : name)));
        }
    }

    private static Object[] keysOf(Lineage node) {
        return new Object[] {
            Reflect.field(node.node, "uniqueKeys"),
            Reflect.field(node.joinSpec(), "leftKeys"),
            Reflect.field(node.joinSpec(), "rightKeys")
        };
    }

    private static List<String> types(Lineage node) {
        List<String> types = new ArrayList<>();
        for (LogicalType type : node.type.getChildren()) {
            types.add(type.copy(true).asSummaryString());
        }
        return types;
    }

    private void describeComputation(Flow flow, Plan.Step step) {
        if (!flow.filtersOnChanges.isEmpty()) {
            step.premises.put(Premise.FILTER.key(), Plan.digest(flow.filtersOnChanges));
        }
        if (flow.local) {
            step.premises.put(Premise.TIME_ZONE.key(), settings.timeZone);
        }
        flow.fieldsUsed.forEach((column, field) -> step.premises.put(Premise.COLUMN.key(column), field));
        settings.meaningful.forEach((key, value) -> step.premises.put(Premise.SETTING.key(key), Plan.digest(value)));
        session.functions.forEach((name, code) -> {
            if (flow.functions.contains(name)) {
                step.premises.put(Premise.FUNCTION.key(name), Plan.digest(code));
            }
        });
    }

    private void describeTtl(Flow flow, Plan.Step step) {
        List<?> states = Reflect.field(flow.step.node, "stateMetadataList");
        List<Duration> ttls = states == null
                ? List.of(WITHOUT_TTL.matcher(flow.step.kind).matches() ? Duration.ZERO : settings.ttl)
                : states.stream()
                        .map(state -> Reflect.<Duration>field(state, "stateTtl"))
                        .collect(Collectors.toList());
        if (!ttls.stream().allMatch(Duration::isZero)) {
            step.premises.put(
                    Premise.TTL.key(),
                    ttls.stream().map(ttl -> ttl.isZero() ? "off" : "on").collect(Collectors.joining(",")));
        }
    }
}
