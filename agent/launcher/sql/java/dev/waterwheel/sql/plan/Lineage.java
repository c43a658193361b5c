package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.PlannerMembers.CALLS_NEED_RETRACTION;
import static dev.waterwheel.internals.PlannerMembers.CONDITION;
import static dev.waterwheel.internals.PlannerMembers.DESCRIPTION;
import static dev.waterwheel.internals.PlannerMembers.FIELD_NAMES;
import static dev.waterwheel.internals.PlannerMembers.INTERVAL_JOIN_SPEC;
import static dev.waterwheel.internals.PlannerMembers.JOIN_SPEC;
import static dev.waterwheel.internals.PlannerMembers.JOIN_TYPE;
import static dev.waterwheel.internals.PlannerMembers.LEFT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.LEFT_UPSERT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.LOOKUP_PROJECTION;
import static dev.waterwheel.internals.PlannerMembers.LOOKUP_SPEC;
import static dev.waterwheel.internals.PlannerMembers.NEEDS_RETRACTION;
import static dev.waterwheel.internals.PlannerMembers.NON_EQUI_CONDITION;
import static dev.waterwheel.internals.PlannerMembers.OUTPUT_TYPE;
import static dev.waterwheel.internals.PlannerMembers.PROJECTION;
import static dev.waterwheel.internals.PlannerMembers.RIGHT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.RIGHT_UPSERT_KEYS;

import dev.waterwheel.internals.DeclaredField;
import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.tree.Spelling;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/**
 * Where the rows and columns of one node of the planner come from, and so what its state means. Filters, aliases and the
 * node's position are no part of that. For a kind of node that is not known here, everything else counts.
 */
public final class Lineage {
    private static final Set<String> PASS_THROUGH =
            Set.of("Exchange", "WatermarkAssigner", "MiniBatchAssigner", "DropUpdateBefore");

    /** Fields of nodes that decide how state is laid out, and that their descriptions leave out. */
    private static final List<DeclaredField> LAYOUT =
            List.of(NEEDS_RETRACTION, CALLS_NEED_RETRACTION, LEFT_UPSERT_KEYS, RIGHT_UPSERT_KEYS);

    /** A text in quotes, or a column with the fields below it, as the planner writes expressions. */
    private static final Pattern REFERENCE = Pattern.compile("'[^']*+'|(?<![\\w$])\\$(\\d+)((?:\\.\\w+)*+)");

    /** Longer expressions are replaced by their digests: each step can double their length. */
    private static final int LONGEST = 4000;

    public final String kind;
    public final ContextResolvedTable table;

    /** Sources, keys and contents of the node's state. */
    public final String meaning;

    /** The filters on the way here. */
    public final String filters;

    /** Everything on the way here. */
    public final String exact;

    public final Object node;
    final RowType type;
    final String description;
    final List<String> columns = new ArrayList<>();
    private final List<Lineage> inputs;
    private final boolean anySpelling;
    public String origin;

    /** With any spelling, expressions count by their {@link Spelling}. Otherwise they count by their texts, as uids do. */
    public Lineage(Object node, List<Lineage> inputs, Map<String, Plan.Table> tables, boolean anySpelling) {
        this.anySpelling = anySpelling;
        this.node = node;
        this.inputs = inputs;
        kind = node.getClass().getSimpleName().replace("StreamExec", "");
        type = LogicalTypeUtils.toRowType(OUTPUT_TYPE.call(node));
        description = DESCRIPTION.<String>call(node).replaceAll("\\$cor\\d+", ""); // counted through all statements
        table = Tables.of(node);
        String identity = table == null ? "" : tables.get(Tables.name(table)).identity;
        meaning = Digests.digest(kind, derive(identity));
        origin = origin == null ? meaning : origin;
        while (columns.size() < type.getFieldCount()) {
            columns.add(origin + "#" + columns.size());
        }
        exact = Digests.digest(description, ofInputs(input -> input.exact));
        String filter = filter(identity);
        filters = filter.isEmpty() && inputs.size() == 1
                ? inputs.get(0).filters
                : Digests.digest(filter, ofInputs(input -> input.filters));
    }

    /** For people. */
    public String label() {
        boolean source = kind.equals("TableSourceScan");
        return source || kind.equals("Sink")
                ? (source ? "source " : "sink ") + table.getIdentifier().getObjectName()
                : kind;
    }

    /** It holds totals, not rows. */
    boolean isAggregate() {
        return kind.endsWith("Aggregate") && !kind.contains("Over");
    }

    /** What each column of the input is, with its type. */
    public List<String> inputRows() {
        return ofInputs(input -> Digests.digest(input.origin, input.columns, input.type.getChildren()));
    }

    /** Sets the columns that come from the input, and returns what the state depends on. */
    private Object derive(String identity) {
        List<?> projection = PROJECTION.ofAny(node);
        if (kind.equals("TableSourceScan") || kind.equals("Sink")) {
            origin = identity;
            type.getFieldNames().forEach(name -> columns.add(identity + "." + name));
            return List.of(identity, Tables.options(table).getOrDefault("connector", ""));
        } else if (PASS_THROUGH.contains(kind)) {
            origin = inputs.get(0).origin;
            columns.addAll(inputs.get(0).columns);
        } else if (kind.endsWith("Calc") && projection != null) {
            origin = inputs.get(0).origin;
            projection.forEach(expression -> columns.add(projected(expression)));
        } else if (kind.equals("Union")) {
            union();
        } else if (kind.equals("LookupJoin")) {
            append(
                    identity + resolveNames(attribute(description, "joinType") + attribute(description, "lookup")),
                    lookedUp());
        } else if (kind.endsWith("Correlate")) {
            append(resolveNames(attribute(description, "joinType") + attribute(description, "correlate")), List.of());
        } else if (kind.equals("WindowTableFunction")) {
            append(resolveNames(description), List.of());
        } else if (kind.equals("Deduplicate")
                && description.contains("keep=[FirstRow]")
                && description.contains("order=[PROCTIME]")) {
            append(resolveNames(operation()), List.of());
            return origin; // it remembers only the keys
        } else if (isAggregate()) {
            return List.of(inputs.get(0).origin, resolveNames(operation()), layout());
        } else {
            return List.of(inputRows(), resolveNames(operation()), layout());
        }
        return List.of(origin, inputRows());
    }

    /** With WHERE a = 1, the planner writes the constant instead of the column. */
    private String projected(Object expression) {
        int same = filteredColumn(columns.size());
        boolean isConstant = resolve(expression.toString()).equals(expression.toString());
        return same >= 0 && isConstant ? inputs.get(0).columns.get(same) : textOf(expression);
    }

    /** What counts of one of the node's expressions. Only a Calc has the origins of its columns in it. */
    String textOf(Object expression) {
        boolean isCalc = kind.endsWith("Calc");
        if (anySpelling) {
            return Spelling.ofPlanned(
                    expression, column -> isCalc ? inputs.get(0).columns.get(column) : "$" + column);
        }
        return isCalc ? resolve(expression.toString()) : expression.toString();
    }

    /** The column of the input that has the name of one of its own, if its condition tests that; otherwise -1. */
    int filteredColumn(int own) {
        int same = inputs.get(0).type.getFieldIndex(type.getFieldNames().get(own));
        return String.valueOf(CONDITION.<Object>ofAny(node)).matches("(?s).*\\(\\$" + same + "[,)].*") ? same : -1;
    }

    /** The columns in an expression of the planner: each with its number, and the fields below it. */
    static List<MatchResult> references(String expression) {
        return REFERENCE
                .matcher(expression)
                .results()
                .filter(found -> found.group(1) != null)
                .collect(Collectors.toList());
    }

    private void union() {
        origin = Digests.digest(new TreeSet<>(ofInputs(input -> input.origin)), inputs.size());
        while (columns.size() < type.getFieldCount()) {
            columns.add(Digests.digest(
                    new TreeSet<>(ofInputs(input -> input.origin + ":" + input.columns.get(columns.size())))));
        }
    }

    /** The node passes its input on, with more columns. Those without a name are known by their order. */
    private void append(String how, List<String> names) {
        origin = Digests.digest(inputs.get(0).origin, kind, how);
        columns.addAll(inputs.get(0).columns);
        for (int i = 0; columns.size() < type.getFieldCount(); i++) {
            columns.add(origin + "." + (i < names.size() ? names.get(i) : i));
        }
    }

    private List<String> lookedUp() {
        Object row = OUTPUT_TYPE.call(LOOKUP_SPEC.<Object>ofAny(node));
        List<String> names = FIELD_NAMES.call(row);
        List<?> projection = LOOKUP_PROJECTION.get(node);
        return projection == null
                ? names
                : projection.stream()
                        .map(expression -> resolve(expression.toString(), names))
                        .collect(Collectors.toList());
    }

    /** The description without what changes only the output. */
    private String operation() {
        String text = description;
        List<String> ignored = new ArrayList<>(List.of("stateTtlHints", "outputInsertOnly"));
        if (kind.equals("ChangelogNormalize")) {
            ignored.add("condition");
        } else if (joinSpec() != null) {
            ignored.addAll(List.of("where", "select"));
        } else if (kind.endsWith("Rank")) {
            ignored.add("select");
        }
        for (String name : ignored) {
            text = text.replace(", " + name + "=[" + attribute(text, name) + "]", "");
        }
        return text.replaceAll(" AS (?:" + anyOf(type.getFieldNames()) + ")(?=[,\\]])", "");
    }

    Object joinSpec() {
        Object interval = INTERVAL_JOIN_SPEC.ofAny(node);
        return JOIN_SPEC.ofAny(interval == null ? node : interval);
    }

    private String layout() {
        List<Object> parts = new ArrayList<>();
        for (DeclaredField field : LAYOUT) {
            Object value = field.ofAny(node);
            parts.add(
                    value instanceof List
                            ? ((List<?>) value)
                                    .stream()
                                            .map(key -> Digests.digest(key))
                                            .sorted()
                                            .toArray()
                            : value);
        }
        Object join = joinSpec();
        if (join != null) {
            parts.add(LEFT_KEYS.ofAny(join));
            parts.add(RIGHT_KEYS.ofAny(join));
            // In an inner join the rest of the condition is a filter. Other joins remember which rows have met it.
            Object rest = JOIN_TYPE.get(join).toString().equals("InnerJoin") ? null : NON_EQUI_CONDITION.ofAny(join);
            parts.add(rest == null ? null : textOf(rest));
        }
        return Digests.digest(parts.toArray());
    }

    private String filter(String identity) {
        Object condition = CONDITION.ofAny(node);
        if (kind.endsWith("Calc")) {
            return condition == null ? "" : resolve(condition.toString());
        }
        return identity
                + Stream.of("filter", "partitions", "hints", "where", "condition")
                        .map(name -> attribute(description, name))
                        .collect(Collectors.joining());
    }

    private String resolve(String expression) {
        return resolve(expression, inputs.get(0).columns);
    }

    /** Replaces the numbers of columns. A source that reads only the field a.b calls it a_b. */
    private static String resolve(String expression, List<String> columns) {
        String text = REFERENCE.matcher(expression).replaceAll(found -> {
            int column = found.group(1) == null ? columns.size() : Integer.parseInt(found.group(1));
            return Matcher.quoteReplacement(
                    column < columns.size()
                            ? columns.get(column) + found.group(2).replace('.', '_')
                            : found.group());
        });
        return text.length() > LONGEST ? Digests.digest(text) : text;
    }

    /** Replaces the names of the input's columns in a description. */
    private String resolveNames(String text) {
        if (inputs.isEmpty() || inputs.get(0).columns.isEmpty()) {
            return text;
        }
        Lineage input = inputs.get(0);
        Pattern names =
                Pattern.compile("(?<![\\w$'])(?:" + anyOf(input.type.getFieldNames()) + ")(?![\\w$('])(?!=\\[)");
        return names.matcher(text).replaceAll(found -> {
            int column = input.type.getFieldIndex(found.group());
            return Digests.digest(
                    input.columns.get(column), input.type.getTypeAt(column).copy(true));
        });
    }

    private static String anyOf(List<String> names) {
        return names.stream()
                .sorted(Comparator.comparing(String::length).reversed())
                .map(Pattern::quote)
                .collect(Collectors.joining("|"));
    }

    public String attribute(String name) {
        return attribute(description, name);
    }

    /** The value in "name=[value]"; empty if a description has none. */
    private static String attribute(String description, String name) {
        Matcher found = Pattern.compile("[ (]" + name + "=\\[").matcher(description);
        if (!found.find()) {
            return "";
        }
        Matcher end = Pattern.compile("\\](?=, \\w+=\\[|\\)$)").matcher(description);
        return description.substring(found.end(), end.find(found.end()) ? end.start() : description.length());
    }

    private List<String> ofInputs(Function<Lineage, String> part) {
        return inputs.stream().map(part).collect(Collectors.toList());
    }
}
