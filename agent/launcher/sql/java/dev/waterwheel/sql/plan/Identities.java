package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Tables;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.ContextResolvedTable;

/** Tells which tables of two plans are the same. */
public final class Identities {
    private Identities() {}

    /** A table is the earlier one with the same definition, or else the one with the same name. */
    public static Map<String, Plan.Table> identify(Collection<ContextResolvedTable> used, Plan before) {
        Map<String, Plan.Table> earlier = before.tables;
        Map<String, Set<String>> definitions = new TreeMap<>(); // hints give a table several
        for (ContextResolvedTable table : used) {
            definitions
                    .computeIfAbsent(Tables.name(table), name -> new TreeSet<>())
                    .add(Digests.digest(table.getResolvedSchema().getColumnNames(), Tables.options(table)));
        }
        Map<String, Plan.Table> tables = new TreeMap<>();
        definitions.forEach((name, all) ->
                tables.computeIfAbsent(name, n -> new Plan.Table()).definition = Digests.keyed(before.key, all));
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
