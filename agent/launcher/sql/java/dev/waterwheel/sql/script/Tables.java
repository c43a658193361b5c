package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.LOOKUP_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SINK_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_SPEC;
import static dev.waterwheel.internals.PlannerMembers.TABLE_OF_SPEC;

import dev.waterwheel.sql.plan.Plan;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.ContextResolvedTable;

/** Tells which tables of two plans are the same, and where their data is. */
public final class Tables {
    /** Options that say which data a source reads. A position in other data means nothing. */
    static final List<String> LOCATION = List.of(
            "topic",
            "topics",
            "path",
            "stream",
            "stream.arn",
            "database-name",
            "schema-name",
            "table-name",
            "collection",
            "index");

    private Tables() {}

    /** The table that a node of the planner reads or writes; null: none. */
    public static ContextResolvedTable of(Object node) {
        Object lookup = LOOKUP_SPEC.ofAny(node);
        Object source = SOURCE_SPEC.ofAny(lookup == null ? node : lookup);
        return TABLE_OF_SPEC.ofAny(source == null ? SINK_SPEC.ofAny(node) : source);
    }

    public static String name(ContextResolvedTable table) {
        return table.getIdentifier().asSummaryString();
    }

    public static Map<String, String> options(ContextResolvedTable table) {
        return new TreeMap<>(table.getResolvedTable().getOptions());
    }

    public static boolean isFiles(ContextResolvedTable table) {
        return "filesystem".equals(options(table).get("connector"));
    }

    public static boolean keepsNoRows(ContextResolvedTable table) {
        return Set.of("print", "blackhole").contains(options(table).getOrDefault("connector", ""));
    }

    /** A digest for each topic, path and the like. */
    public static Set<String> locations(ContextResolvedTable table) {
        Set<String> all = new TreeSet<>();
        options(table).forEach((key, value) -> {
            for (String one : LOCATION.contains(key) ? value.split(";") : new String[0]) {
                all.add(Plan.digest(key, withoutScheme(one.trim())));
            }
        });
        return all;
    }

    static String withoutScheme(String path) {
        return path.replaceAll("^(\\w+:)?/+|/+$", "");
    }

    /** A table is the earlier one with the same definition, or else the one with the same name. */
    public static Map<String, Plan.Table> identify(Collection<ContextResolvedTable> used, Plan before) {
        Map<String, Plan.Table> earlier = before.tables;
        Map<String, Set<String>> definitions = new TreeMap<>(); // hints give a table several
        for (ContextResolvedTable table : used) {
            definitions
                    .computeIfAbsent(name(table), name -> new TreeSet<>())
                    .add(Plan.digest(table.getResolvedSchema().getColumnNames(), options(table)));
        }
        Map<String, Plan.Table> tables = new TreeMap<>();
        definitions.forEach((name, all) ->
                tables.computeIfAbsent(name, n -> new Plan.Table()).definition = Plan.keyed(before.key, all));
        Map<String, List<Plan.Table>> defined =
                earlier.values().stream().collect(Collectors.groupingBy(table -> table.definition));
        Set<String> taken = new HashSet<>();
        tables.forEach((name, table) -> {
            if (earlier.containsKey(name) && earlier.get(name).definition.equals(table.definition)) {
                take(table, earlier.get(name).identity, taken);
            }
        });
        tables.forEach((name, table) -> {
            List<Plan.Table> equal = defined.getOrDefault(table.definition, List.of());
            if (equal.size() == 1) {
                take(table, equal.get(0).identity, taken);
            }
        });
        tables.forEach((name, table) -> {
            if (earlier.containsKey(name)) {
                take(table, earlier.get(name).identity, taken);
            }
        });
        earlier.values().forEach(table -> taken.add(table.identity));
        tables.forEach((name, table) -> {
            for (String identity = name; table.identity == null; identity += "'") {
                take(table, identity, taken);
            }
        });
        return tables;
    }

    private static void take(Plan.Table table, String identity, Set<String> taken) {
        if (table.identity == null && taken.add(identity)) {
            table.identity = identity;
        }
    }
}
