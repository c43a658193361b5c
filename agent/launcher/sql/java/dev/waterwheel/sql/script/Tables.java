package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.LOOKUP_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SINK_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_SPEC;
import static dev.waterwheel.internals.PlannerMembers.TABLE_OF_SPEC;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.Writing;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.flink.table.catalog.ContextResolvedTable;

/** Tells which table a node of the planner uses, and where its data is. */
public final class Tables {
    /** The catalog in the names of the tables that take the place of sinks in a try or a test. */
    public static final String OUTPUTS = "waterwheel";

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
        return Connectors.of(options(table)).has(Trait.DIRECTORY);
    }

    public static boolean keepsNoRows(ContextResolvedTable table) {
        Map<String, String> options = options(table);
        boolean hasKey = table.getResolvedSchema().getPrimaryKey().isPresent();
        return Connectors.findSink(Connectors.nameIn(options)).judgeOlderStart(options, hasKey) == Writing.DISCARDS;
    }

    /** A digest for each topic, path and the like. */
    public static Set<String> locations(ContextResolvedTable table) {
        Set<String> all = new TreeSet<>();
        options(table).forEach((key, value) -> {
            for (String one : OptionRole.LOCATION.includes(key) ? value.split(";") : new String[0]) {
                all.add(Digests.digest(key, withoutScheme(one.trim())));
            }
        });
        return all;
    }

    static String withoutScheme(String path) {
        return path.replaceAll("^(\\w+:)?/+|/+$", "");
    }

    /** A message of Flink in which each output has the name of its table. */
    public static String withOwnNames(String message) {
        return message.replaceAll("'" + OUTPUTS + "\\.\\d+\\.", "'");
    }
}
