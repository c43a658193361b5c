package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.PlannerMembers.GROUPING;
import static dev.waterwheel.internals.PlannerMembers.LEFT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.OVER_PARTITION;
import static dev.waterwheel.internals.PlannerMembers.OVER_SPEC;
import static dev.waterwheel.internals.PlannerMembers.PARTITION_FIELDS;
import static dev.waterwheel.internals.PlannerMembers.PARTITION_KEYS;
import static dev.waterwheel.internals.PlannerMembers.PARTITION_SPEC;
import static dev.waterwheel.internals.PlannerMembers.PROJECTION;
import static dev.waterwheel.internals.PlannerMembers.RIGHT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.SORT_FIELDS;
import static dev.waterwheel.internals.PlannerMembers.SORT_SPEC;
import static dev.waterwheel.internals.PlannerMembers.UNIQUE_KEYS;

import dev.waterwheel.internals.DeclaredField;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * How often one node of the optimized plan still reads each column of a source, as TABLE.COLUMN. A column that the optimizer has
 * replaced by a constant is missing, and so is each column of a node that is not known here.
 */
public final class Reads {
    private static final String PASS_ROWS_ON =
            "Sink|Exchange|.*Assigner|DropUpdateBefore|.*Join|.*Correlate|.*Rank|.*Deduplicate|ChangelogNormalize|Over.*|WindowTable.*";

    /** For each column that it writes. */
    public final List<Map<String, Long>> columns = new ArrayList<>();
    /** For the columns by which it and all nodes before it find or order their state, once for each way here. */
    public final Map<String, Long> keys = new TreeMap<>();

    Reads(Lineage step, List<Reads> inputs, boolean holdsState) {
        List<Map<String, Long>> row =
                inputs.stream().flatMap(input -> input.columns.stream()).collect(Collectors.toList());
        int width = step.type.getFieldCount();
        if (step.kind.equals("TableSourceScan")) {
            step.type.getFieldNames().forEach(name -> columns.add(Map.of(step.origin + "." + pathOf(step, name), 1L)));
        } else if (step.kind.endsWith("Calc") && PROJECTION.ofAny(step.node) != null) {
            PROJECTION.<List<?>>ofAny(step.node).forEach(value -> columns.add(computed(step, value.toString(), row)));
        } else if (step.kind.equals("Union")) {
            for (int i = 0; i < width; i++) {
                columns.add(new TreeMap<>());
                inputs.forEach(
                        input -> add(input.columns.get(columns.size() - 1), "", columns.get(columns.size() - 1)));
            }
        } else if (step.isAggregate()) {
            columns.addAll(at(GROUPING.ofAny(step.node), row));
        } else if (step.kind.matches(PASS_ROWS_ON)) {
            columns.addAll(row.subList(0, Math.min(row.size(), width)));
        }
        while (columns.size() < width) {
            columns.add(Map.of());
        }
        inputs.forEach(input -> add(input.keys, "", keys));
        if (holdsState) {
            keysOf(step, inputs, row).forEach(key -> add(key, "", keys));
        }
    }

    /** With WHERE a = 1, the node of the filter itself writes the constant as the column a, which is its true value there. */
    private Map<String, Long> computed(Lineage step, String expression, List<Map<String, Long>> row) {
        int filtered = step.filteredColumn(columns.size());
        List<MatchResult> references = Lineage.references(expression);
        Map<String, Long> read = new TreeMap<>(references.isEmpty() && filtered >= 0 ? row.get(filtered) : Map.of());
        references.forEach(column -> add(row.get(Integer.parseInt(column.group(1))), column.group(2), read));
        return read;
    }

    private static List<Map<String, Long>> keysOf(Lineage step, List<Reads> inputs, List<Map<String, Long>> row) {
        Object over = OVER_PARTITION.ofAny(OVER_SPEC.ofAny(step.node));
        Object order = SORT_SPEC.ofAny(step.node);
        List<Map<String, Long>> all = new ArrayList<>(at(order == null ? null : SORT_FIELDS.call(order), row));
        all.addAll(at(PARTITION_FIELDS.ofAny(over == null ? PARTITION_SPEC.ofAny(step.node) : over), row));
        for (DeclaredField key : step.kind.equals("ChangelogNormalize")
                ? List.<DeclaredField>of()
                : List.of(GROUPING, UNIQUE_KEYS, PARTITION_KEYS)) {
            all.addAll(at(key.ofAny(step.node), row));
        }
        if (step.joinSpec() != null) {
            all.addAll(at(LEFT_KEYS.ofAny(step.joinSpec()), row));
            all.addAll(at(RIGHT_KEYS.ofAny(step.joinSpec()), inputs.get(1).columns));
        }
        return all;
    }

    private static List<Map<String, Long>> at(int[] positions, List<Map<String, Long>> row) {
        List<Map<String, Long>> all = new ArrayList<>();
        for (int position : positions == null ? new int[0] : positions) {
            all.add(row.get(position));
        }
        return all;
    }

    public static void add(Map<String, Long> columns, String below, Map<String, Long> sum) {
        columns.forEach((column, times) -> sum.merge(column + below, times, Long::sum));
    }

    /** A source that reads only the field a.b calls it a_b. */
    private static String pathOf(Lineage source, String name) {
        for (Column column : source.table.getResolvedSchema().getColumns()) {
            String path = pathTo(name, column.getName(), column.getDataType().getLogicalType());
            if (path != null && source.table.getResolvedSchema().getColumn(name).isEmpty()) {
                return path;
            }
        }
        return name;
    }

    private static String pathTo(String flat, String name, LogicalType type) {
        if (flat.startsWith(name + "_") && type instanceof RowType) {
            for (RowType.RowField field : ((RowType) type).getFields()) {
                String below = pathTo(flat.substring(name.length() + 1), field.getName(), field.getType());
                if (below != null) {
                    return name + "." + below;
                }
            }
        }
        return flat.equals(name) ? name : null;
    }
}
