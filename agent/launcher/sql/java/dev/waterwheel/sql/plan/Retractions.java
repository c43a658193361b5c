package dev.waterwheel.sql.plan;

import static dev.waterwheel.internals.PlannerMembers.OUTPUT_INSERT_ONLY;
import static dev.waterwheel.internals.PlannerMembers.OVER_GROUPS;
import static dev.waterwheel.internals.PlannerMembers.OVER_SORT;
import static dev.waterwheel.internals.PlannerMembers.OVER_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SORT_FIELDS;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_CONNECTOR;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_SPEC;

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
                return !firstToArrive && !Boolean.TRUE.equals(OUTPUT_INSERT_ONLY.ofAny(step.node));
            case "GroupWindowAggregate":
                return step.description.contains("emit=[");
            case "OverAggregate":
                return inputs.contains(true) || !isOrderedByTime(step);
            default:
                return AS_THEIR_INPUT.contains(step.kind) ? inputs.contains(true) : !ONLY_APPEND.contains(step.kind);
        }
    }

    static ChangelogMode changesOfSource(Lineage source) {
        return SOURCE_CONNECTOR
                .<ScanTableSource>get(SOURCE_SPEC.ofAny(source.node))
                .getChangelogMode();
    }

    private static boolean isOrderedByTime(Lineage over) {
        Object group =
                OVER_GROUPS.<List<?>>call(OVER_SPEC.<Object>ofAny(over.node)).get(0);
        int[] keys = SORT_FIELDS.call(OVER_SORT.<Object>call(group));
        return keys.length > 0 && over.type.getTypeAt(keys[0]).toString().contains("TIME*");
    }
}
