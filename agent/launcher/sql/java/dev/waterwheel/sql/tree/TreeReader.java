package dev.waterwheel.sql.tree;

import static dev.waterwheel.internals.PlannerMembers.COLUMN_INDEX;
import static dev.waterwheel.internals.PlannerMembers.COLUMN_NAME;
import static dev.waterwheel.internals.PlannerMembers.COLUMN_TYPE;
import static dev.waterwheel.internals.PlannerMembers.FIELD_LIST;
import static dev.waterwheel.internals.PlannerMembers.FUNCTION_DEFINITION;
import static dev.waterwheel.internals.PlannerMembers.FUNCTION_NAME;
import static dev.waterwheel.internals.PlannerMembers.FUNCTION_SYNTAX;
import static dev.waterwheel.internals.PlannerMembers.HINT_LIST;
import static dev.waterwheel.internals.PlannerMembers.HINT_NAME;
import static dev.waterwheel.internals.PlannerMembers.HINT_OPTIONS;
import static dev.waterwheel.internals.PlannerMembers.RELATION_INPUTS;
import static dev.waterwheel.internals.PlannerMembers.RESOLVED_FUNCTION;
import static dev.waterwheel.internals.PlannerMembers.ROW_TYPE;
import static dev.waterwheel.internals.PlannerMembers.SCANNED_CONNECTOR;
import static dev.waterwheel.internals.PlannerMembers.SCANNED_TABLE;
import static dev.waterwheel.internals.PlannerMembers.TYPE_TEXT;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.sql.connectors.Trait;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.functions.UserDefinedFunction;

/** Copies the planner's objects into a {@link Tree}, field by field. So it also saves the fields that no rule knows. */
public final class TreeReader {
    /** Objects of these packages are copied with their fields. Of all others the text counts. */
    private static final Pattern COPIED = Pattern.compile(
            "org\\.apache\\.calcite\\.(rel|rex)\\..*|org\\.apache\\.flink\\.table\\.planner\\.plan\\.(nodes|abilities)\\..*");
    /** Fields that say nothing about the query: the planner's own books, and what follows from other fields. */
    private static final Set<String> BOOKKEEPING = Set.of(
            "cluster",
            "traitSet",
            "traits",
            "digest",
            "hash",
            "nodeCount",
            "pos",
            "rowType",
            "joinInfo",
            "tableSink",
            "bitmap$0");

    private static final Pattern TYPE_OF_LITERAL = Pattern.compile(
            "('(?:[^']|'')*+')|_[\\w-]+(?=')|:[A-Z][A-Z_ ]*(?:\\([\\d, ]*\\))?(?: ?CHARACTER SET \"[^\"]*\")?");
    private static final Pattern TEXT_OR_NUMBER = Pattern.compile("'(?:[^']|'')*+'|\\d[\\d.]*");

    private final Tree tree = new Tree();
    /** Null: the tree is never saved or shown. */
    private final Script script;

    private final Map<List<Object>, Node> distinct = new HashMap<>();
    private final Map<Object, Node> copies = new IdentityHashMap<>();
    private final Node settings = node("Settings");
    private Node hints;

    /** What the planner's objects do not tell of a script. */
    public interface Script {
        /** Whether its author has written a text, which then is no value of a variable. */
        boolean says(String text);

        boolean hasVariablesInQueries();

        /** What a function is declared as; empty: not by the script. */
        String codeOf(String function);

        /** Null: the catalog is in memory. */
        Map<String, String> optionsOfCatalog(String name);
    }

    public TreeReader(Script script) {
        this.script = script;
    }

    /** Adds an INSERT, before the planner optimizes it. */
    public void add(Object query) {
        Tree.Insert insert = new Tree.Insert();
        hints = node("Hints");
        copies.clear();
        insert.query = copy(query);
        insert.hints = keep(hints);
        tree.inserts.add(insert);
    }

    /** A tree whose last node is an expression of the optimized plan. It hides no value of a variable. */
    static Tree ofExpression(Object expression) {
        TreeReader reader = new TreeReader(null);
        reader.copy(expression);
        reader.tree.nodes.forEach(
                node -> node.secrets.forEach((name, values) -> node.fields.put(name, values.toString())));
        return reader.tree;
    }

    /** For a rule that decides the settings, and so cannot wait for them. The plan's own key later replaces the one of this seal. */
    public List<Repetition> readRepetitions() {
        tree.seal(UUID.randomUUID().toString());
        return tree.inserts.stream().map(insert -> new Repetition(tree, insert)).collect(Collectors.toList());
    }

    public Tree finish(Map<String, String> options) {
        options.forEach((key, value) -> settings.secrets.put(key, List.of(value)));
        tree.settings = keep(settings);
        return tree;
    }

    private static Node node(String kind) {
        Node node = new Node();
        node.kind = kind;
        return node;
    }

    private Node keep(Node node) {
        return distinct.computeIfAbsent(List.of(node.kind, node.fields, node.secrets, node.parts), key -> {
            tree.nodes.add(node);
            return node;
        });
    }

    private Node copy(Object object) {
        if (copies.containsKey(object)) {
            return copies.get(object);
        }
        Node node = node(object.getClass().getSimpleName());
        boolean isOperation = is(object, "AbstractRelNode");
        List<?> inputs = isOperation ? RELATION_INPUTS.call(object) : List.of();
        Fields.byName(object, TreeReader::tellsOfQuery).forEach((name, value) -> {
            if (value != inputs && inputs.stream().noneMatch(input -> input == value)) {
                put(node, name, value);
            }
        });
        if (isOperation) {
            put(node, "inputs", inputs);
            FIELD_LIST.<List<?>>call(ROW_TYPE.<Object>call(object)).forEach(column -> put(node, "columns", column));
        } else if (is(object, "RexLiteral")) {
            describeLiteral(node, object);
        }
        copies.put(object, keep(node));
        return copies.get(object);
    }

    private static boolean tellsOfQuery(Field field) {
        boolean numbersTheNode = field.getName().equals("id") && field.getType() == int.class;
        return !numbersTheNode && !BOOKKEEPING.contains(field.getName());
    }

    private static boolean is(Object object, String className) {
        Class<?> type = object.getClass();
        while (type != null && !type.getSimpleName().equals(className)) {
            type = type.getSuperclass();
        }
        return type != null;
    }

    private void put(Node node, String name, Object value) {
        if (value == null) {
            return;
        } else if (isPlain(value)) {
            String text = value instanceof Iterable ? listed((Iterable<?>) value) : value.toString();
            node.fields.compute(name, (key, none) -> text.equals("[]") ? null : text);
        } else if (is(value, "RelDataTypeImpl")) {
            node.fields.put(name, TYPE_TEXT.call(value));
        } else if (is(value, "RelDataTypeFieldImpl")) {
            Node column = node("Column");
            column.fields.put("name", COLUMN_NAME.call(value));
            put(column, "index", COLUMN_INDEX.call(value));
            put(column, "type", COLUMN_TYPE.call(value));
            add(node, name, keep(column));
        } else if (is(value, "SqlOperator")) {
            describeFunction(node, value);
        } else if (is(value, "RelHint")) {
            hints.secrets
                    .computeIfAbsent(HINT_NAME.<String>get(value).toUpperCase(Locale.ROOT), key -> new ArrayList<>())
                    .add(HINT_LIST.get(value) + " " + HINT_OPTIONS.get(value));
        } else if (is(value, "TableSourceTable")) {
            add(node, "table", table(SCANNED_TABLE.call(value), SCANNED_CONNECTOR.call(value)));
        } else if (value instanceof ContextResolvedTable) {
            add(node, "table", table((ContextResolvedTable) value, null));
        } else {
            putOther(node, name, value);
        }
    }

    private void putOther(Node node, String name, Object value) {
        if (value instanceof Object[]) {
            Arrays.stream((Object[]) value).forEach(one -> putOther(node, name, one));
        } else if (value instanceof int[]) {
            node.fields.merge(name, Arrays.toString((int[]) value), String::concat);
        } else if (value instanceof Iterable) {
            ((Iterable<?>) value).forEach(one -> put(node, name, one));
        } else if (value instanceof Map) {
            ((Map<?, ?>) value).forEach((key, one) -> put(node, name + "." + key, one));
        } else if (COPIED.matcher(value.getClass().getName()).matches()) {
            add(node, name, copy(value));
        } else {
            node.secrets.computeIfAbsent(name, key -> new ArrayList<>()).add(value.toString());
        }
    }

    private static void add(Node node, String name, Node part) {
        node.parts.computeIfAbsent(name, key -> new ArrayList<>()).add(part);
    }

    /** The planner's own flags, positions and numbers of rows, or lists of them. */
    private static boolean isPlain(Object value) {
        if (value instanceof Iterable) {
            boolean plain = true;
            for (Object one : (Iterable<?>) value) {
                plain &= isPlain(one);
            }
            return plain;
        }
        boolean flag = value instanceof Boolean || value instanceof Enum;
        return flag || value instanceof Integer || is(value, "CorrelationId");
    }

    private static String listed(Iterable<?> values) {
        List<Object> all = new ArrayList<>();
        values.forEach(all::add);
        return all.toString();
    }

    private void describeFunction(Node node, Object function) {
        String name = FUNCTION_NAME.call(function);
        node.fields.put("function", name);
        node.fields.put("syntax", String.valueOf(FUNCTION_SYNTAX.<Object>call(function)));
        Object resolved = RESOLVED_FUNCTION.ofAny(function);
        Object code = resolved == null ? null : FUNCTION_DEFINITION.call(resolved);
        if (script != null && code instanceof UserDefinedFunction) {
            settings.secrets.put(Value.FUNCTION + name, List.of(code.getClass().getName() + script.codeOf(name)));
            if (!((UserDefinedFunction) code).isDeterministic()) {
                tree.unrepeatable.add(name);
            }
        }
    }

    private void describeLiteral(Node node, Object literal) {
        String text = TYPE_OF_LITERAL.matcher(literal.toString()).replaceAll("$1");
        if (node.field("type").matches("INTERVAL (DAY|HOUR|MINUTE|SECOND).*") && text.matches("\\d{1,18}")) {
            node.fields.put(Value.MILLIS, text);
            node.text = Wording.interval(Long.parseLong(text));
            return;
        }
        Predicate<String> isShown = part -> script == null || !script.hasVariablesInQueries() || script.says(part);
        node.text = TEXT_OR_NUMBER
                .matcher(text)
                .replaceAll(
                        part -> Matcher.quoteReplacement(isShown.test(part.group()) ? part.group() : Wording.HIDDEN));
    }

    /** Takes what reads the table; null: it is written. */
    private Node table(ContextResolvedTable table, Object source) {
        Node node = node("Table");
        node.text = table.getIdentifier().getObjectName();
        node.fields.put("name", table.getIdentifier().asSummaryString());
        ResolvedCatalogTable definition = table.getResolvedTable();
        List<String> physical = new ArrayList<>();
        for (Column column : definition.getResolvedSchema().getColumns()) {
            String type = column.getDataType().getLogicalType().asSummaryString();
            if (column.isPhysical()) {
                physical.add(column.getName());
                node.fields.put(Option.COLUMN + column.getName(), type);
            } else {
                node.secrets.put(Option.COLUMN + column.getName(), List.of(type + column.explainExtras()));
            }
        }
        node.fields.put(Option.COLUMNS, String.join("\n", physical));
        definition
                .getResolvedSchema()
                .getPrimaryKey()
                .ifPresent(key -> node.fields.put("PRIMARY KEY", String.join(", ", key.getColumns())));
        definition.getDistribution().ifPresent(buckets -> node.fields.put("DISTRIBUTED BY", buckets.toString()));
        node.fields.put("PARTITIONED BY", String.join(", ", definition.getPartitionKeys()));
        if (source instanceof ScanTableSource) {
            List<String> kinds = new ArrayList<>();
            ((ScanTableSource) source).getChangelogMode().getContainedKinds().forEach(kind -> kinds.add(kind.name()));
            node.fields.put(Option.CHANGES, String.join(", ", kinds));
        }
        Map<String, String> catalog = table.isTemporary()
                ? null
                : script.optionsOfCatalog(table.getIdentifier().getCatalogName());
        definition.getOptions().forEach((key, value) -> {
            boolean ofCatalog = catalog != null && !script.says("'" + key + "'");
            Option.put(node, ofCatalog ? Option.PROPERTY : Option.OPTION, key, value);
        });
        if (catalog != null) {
            catalog.forEach((key, value) -> Option.put(node, Option.CATALOG, key, value));
        }
        if (catalog != null || Option.connectorOf(node).has(Trait.FOUND_BY_NAME)) {
            node.fields.put(Option.PLACE, table.getIdentifier().toObjectPath().getFullName());
        }
        return keep(node);
    }
}
