package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;

/** What has happened to the rows on their way through one node of the planner: the facts behind each {@link Premise}. */
final class Flow {
    private static final Pattern CALL = Pattern.compile("(\\w+)(?:_RETRACT)?\\(");

    final Lineage step;
    final List<Flow> inputs;

    /** The node can update or delete rows that it has written. */
    final boolean changing;

    /** All filters up to here. */
    final Set<Filter> filters = new LinkedHashSet<>();

    /** The filters on changing rows since the last operator with state, and those of this node. */
    final Set<String> filtersOnChanges = new TreeSet<>();

    /** The names of all functions whose results reach this node, in lower case. */
    final Set<String> functions = new TreeSet<>();

    /** For the columns of sources that operators up to here have used: the fields that they are read from, see {@link #fields}. */
    final Map<String, String> fieldsUsed = new TreeMap<>();

    /** Its rows are computed with the time zone. */
    boolean local;

    /** It is a source, or has keyed state. */
    final boolean holdsState;

    /** For the columns of sources that are not read by their names: their position in a line, or their key of metadata. */
    private final Map<String, String> fields = new HashMap<>();

    private final List<Origin> columns = new ArrayList<>();

    Flow(Lineage step, List<Flow> inputs, boolean holdsState) {
        this.step = step;
        this.inputs = inputs;
        this.holdsState = holdsState;
        changing = Retractions.possible(
                step, inputs.stream().map(input -> input.changing).collect(Collectors.toList()));
        List<Origin> row = new ArrayList<>();
        for (int i = 0; i < inputs.size(); i++) {
            Flow input = inputs.get(i);
            row.addAll(input.columns);
            functions.addAll(input.functions);
            fields.putAll(input.fields);
            fieldsUsed.putAll(input.fieldsUsed);
            local |= input.local;
            takeFilters(input, i);
        }
        if (step.kind.endsWith("Calc")) {
            calculate(row);
        } else {
            operate(row);
        }
        while (columns.size() < step.type.getFieldCount()) {
            columns.add(Origin.ofOperator(0));
        }
    }

    private void takeFilters(Flow input, int number) {
        boolean join = inputs.size() > 1 && !step.kind.equals("Union");
        input.filters.forEach(filter -> filters.add(join ? filter.before(number) : filter));
        if (!input.changing) {
            return;
        }
        // A source remembers no rows, so what it filters concerns those behind it.
        Set<String> texts = input.holdsState && !input.inputs.isEmpty() ? Set.of() : input.filtersOnChanges;
        boolean oneOfSeveralCopies = !join
                && inputs.stream()
                                .filter(other -> other.step.origin.equals(input.step.origin))
                                .count()
                        > 1;
        if (oneOfSeveralCopies) {
            filtersOnChanges.add(Plan.digest(texts, input.step.columns));
        } else {
            texts.forEach(text -> filtersOnChanges.add(join ? number + ":" + text : text));
        }
    }

    boolean readsChanges() {
        return inputs.stream().anyMatch(input -> input.changing);
    }

    /** The nearest nodes with state whose rows arrive here, or this one. */
    Stream<Flow> holders() {
        return holdsState
                ? Stream.of(this)
                : inputs.stream().filter(input -> input.changing).flatMap(Flow::holders);
    }

    /** The columns by which it finds its state. */
    Origin keys() {
        Object partition = Reflect.field(step.node, "partitionSpec");
        Object ofOver = Reflect.field(Reflect.field(step.node, "overSpec"), "partition");
        List<Origin> keys = new ArrayList<>(at(Reflect.field(partition == null ? ofOver : partition, "fields"), 0));
        Stream.of("grouping", "uniqueKeys", "partitionKeys")
                .forEach(name -> keys.addAll(at(Reflect.field(step.node, name), 0)));
        keys.addAll(at(Reflect.field(step.joinSpec(), "leftKeys"), 0));
        keys.addAll(at(Reflect.field(step.joinSpec(), "rightKeys"), 1));
        return Origin.anyOf(keys);
    }

    /** Of a sink: whether a column that it writes is made of this one. */
    boolean writes(int column, Origin value) {
        List<Origin> row = inputs.get(0).columns;
        return column < row.size() && value.meets(row.get(column).columns);
    }

    private List<Origin> at(int[] indexes, int input) {
        return indexes == null
                ? List.of()
                : Arrays.stream(indexes)
                        .mapToObj(inputs.get(input).columns::get)
                        .collect(Collectors.toList());
    }

    private void calculate(List<Origin> row) {
        List<Expression> lasting = new ArrayList<>(Expression.all(Reflect.field(step.node, "projection")));
        for (Expression expression : lasting) {
            // The planner writes the constant of WHERE a = 1 into the column a, which Lineage sees through.
            int same = expression.has(Expression::isColumn)
                    ? -1
                    : inputs.get(0).step.columns.indexOf(step.columns.get(columns.size()));
            columns.add(same < 0 ? Origin.of(expression, row) : row.get(same));
        }
        for (Expression condition : Expression.conjuncts(Reflect.field(step.node, "condition"))) {
            String text = step.resolve(condition.text);
            filters.add(Filter.of(condition, text, row));
            if (changing) {
                filtersOnChanges.add(text);
                lasting.add(condition);
            }
        }
        for (Expression expression : lasting) {
            local |= expression.has(Expression::dependsOnTimeZone);
            noteCalls(expression.text);
        }
    }

    private void operate(List<Origin> row) {
        noteCalls(step.description);
        boolean localColumn = inputs.stream()
                .flatMap(input -> input.step.type.getChildren().stream())
                .anyMatch(Flow::isLocalTime);
        local |= localColumn && step.kind.matches(".*(Window|Match|Correlate).*");
        if (holdsState || step.kind.matches("Local.*|Expand")) {
            row.stream()
                    .flatMap(origin -> origin.columns.stream())
                    .filter(fields::containsKey)
                    .forEach(
                            column -> fieldsUsed.put(column.replaceFirst("^[^.]*\\.[^.]*\\.", ""), fields.get(column)));
        }
        List<String> own = new ArrayList<>();
        if (step.kind.equals("TableSourceScan")) {
            step.type.getFieldNames().forEach(name -> columns.add(originOfField(name)));
            noteFields();
            // A source of files only skips what it can, and Flink filters behind it.
            Stream.of(Tables.isFiles(step.table) ? "" : step.attribute("filter"), step.attribute("partitions"))
                    .forEach(own::add);
            own.forEach(text -> filters.addAll(Filter.inConnector(text, step.table)));
        } else if (step.kind.equals("Union")) {
            for (int i = 0; i < step.type.getFieldCount(); i++) {
                int column = i;
                columns.add(Origin.anyOf(
                        inputs.stream().map(input -> input.columns.get(column)).collect(Collectors.toList())));
            }
        } else if (step.isAggregate()) {
            columns.addAll(at(Reflect.field(step.node, "grouping"), 0));
        } else {
            if (step.kind.matches(
                    "Exchange|.*Assigner|DropUpdateBefore|.*Join|.*Correlate|.*Rank|.*Deduplicate|ChangelogNormalize|Over.*|WindowTable.*")) {
                columns.addAll(row.subList(0, Math.min(row.size(), step.type.getFieldCount())));
            }
            conditionsOfOperator(row, own);
        }
        if (inputs.isEmpty() ? changing : readsChanges()) {
            own.stream().filter(text -> !text.isEmpty()).forEach(filtersOnChanges::add);
        }
    }

    private void conditionsOfOperator(List<Origin> row, List<String> own) {
        if (step.kind.equals("LookupJoin")) {
            Stream.of("where", "joinCondition", "filter").map(step::attribute).forEach(own::add);
            filters.addAll(Filter.inConnector(step.attribute("where") + step.attribute("filter"), step.table));
        }
        // The rows of these nodes are part of their meaning, so the numbers of their columns are enough.
        List<Origin> tested = step.kind.endsWith("Correlate") ? List.of() : row;
        Stream.of(
                        Reflect.field(step.node, "condition"),
                        Reflect.field(step.node, "filterCondition"),
                        Reflect.field(step.joinSpec(), "nonEquiCondition"))
                .flatMap(condition -> Expression.conjuncts(condition).stream())
                .forEach(condition -> {
                    own.add(condition.text);
                    filters.add(Filter.of(condition, condition.text, tested));
                    local |= readsChanges() && condition.has(Expression::dependsOnTimeZone);
                });
    }

    private void noteFields() {
        Map<String, String> options = Tables.options(step.table);
        boolean byPosition = "csv".equals(options.getOrDefault("format", options.get("value.format")));
        int position = 0;
        for (Column column : step.table.getResolvedSchema().getColumns()) {
            String name = Tables.name(step.table) + "." + column.getName();
            if (column instanceof Column.MetadataColumn) {
                fields.put(
                        name, ((Column.MetadataColumn) column).getMetadataKey().orElse(column.getName()));
            } else if (byPosition && column.isPhysical()) {
                fields.put(name, "#" + position++);
            }
        }
    }

    private void noteCalls(String text) {
        CALL.matcher(text)
                .results()
                .forEach(call ->
                        functions.add(call.group(1).toLowerCase(Locale.ROOT).replaceFirst("_retract$", "")));
    }

    private static boolean isLocalTime(LogicalType type) {
        return type.is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
    }

    /** A source that reads only the field a.b calls it a_b. */
    private Origin originOfField(String name) {
        for (Column column : step.table.getResolvedSchema().getColumns()) {
            String path = pathTo(name, column.getName(), column.getDataType().getLogicalType());
            if (path != null
                    && (path.equals(name)
                            || step.table.getResolvedSchema().getColumn(name).isEmpty())) {
                return Origin.ofColumn(Tables.name(step.table) + "." + path, 0);
            }
        }
        return Origin.ofOperator(0);
    }

    private static String pathTo(String flat, String name, LogicalType type) {
        if (flat.equals(name)) {
            return name;
        }
        if (flat.startsWith(name + "_") && type instanceof RowType) {
            for (RowType.RowField field : ((RowType) type).getFields()) {
                String below = pathTo(flat.substring(name.length() + 1), field.getName(), field.getType());
                if (below != null) {
                    return name + "." + below;
                }
            }
        }
        return null;
    }
}
