package dev.waterwheel.sql;

import java.util.List;
import java.util.Set;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.types.RowKind;

/** Tells whether a node of the planner can update or delete rows that it has written. A node that is not known here can. */
final class Retractions {
    private static final Set<String> ONLY_APPEND = Set.of(
            "Values",
            "WindowAggregate",
            "GlobalWindowAggregate",
            "WindowRank",
            "WindowDeduplicate",
            "WindowJoin",
            "IntervalJoin",
            "TemporalSort",
            "Match");

    private static final Set<String> AS_THEIR_INPUT = Set.of(
            "Exchange",
            "WatermarkAssigner",
            "MiniBatchAssigner",
            "DropUpdateBefore",
            "Union",
            "Expand",
            "Calc",
            "PythonCalc",
            "AsyncCalc",
            "Correlate",
            "PythonCorrelate",
            "AsyncCorrelate",
            "LookupJoin",
            "WindowTableFunction",
            "LocalGroupAggregate",
            "LocalWindowAggregate",
            "Sink");

    private Retractions() {}

    /** Takes the same about each input. */
    static boolean possible(Lineage step, List<Boolean> inputs) {
        switch (step.kind) {
            case "TableSourceScan":
                return !changesOfSource(step).containsOnly(RowKind.INSERT);
            case "Join":
                return inputs.contains(true) || !step.description.matches("(?s).*joinType=\\[(Inner|LeftSemi)Join].*");
            case "TemporalJoin":
                return inputs.get(0);
            case "Deduplicate":
                boolean firstToArrive =
                        step.description.contains("keep=[FirstRow]") && step.description.contains("order=[PROCTIME]");
                return !firstToArrive && !Boolean.TRUE.equals(Reflect.field(step.node, "outputInsertOnly"));
            case "GroupWindowAggregate":
                return step.description.contains("emit=[");
            case "OverAggregate":
                return inputs.contains(true) || !isOrderedByTime(step);
            default:
                return AS_THEIR_INPUT.contains(step.kind) ? inputs.contains(true) : !ONLY_APPEND.contains(step.kind);
        }
    }

    static ChangelogMode changesOfSource(Lineage source) {
        return Reflect.<ScanTableSource>field(Reflect.field(source.node, "tableSourceSpec"), "tableSource")
                .getChangelogMode();
    }

    private static boolean isOrderedByTime(Lineage over) {
        Object group = Reflect.<List<?>>call(Reflect.<Object>field(over.node, "overSpec"), "getGroups")
                .get(0);
        int[] keys = Reflect.call(Reflect.<Object>call(group, "getSort"), "getFieldIndices");
        return keys.length > 0 && over.type.getTypeAt(keys[0]).toString().contains("TIME*");
    }
}
