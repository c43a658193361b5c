package dev.waterwheel.sql.submit;

import static dev.waterwheel.internals.GraphMembers.SET_UID;

import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plan.Chains;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.Uids;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.table.runtime.operators.CodeGenOperatorFactory;

/** Carries a verdict out on the graph of the plan that it has judged. This adds no operator, and changes no setting of SQL. */
final class Wiring {
    private Wiring() {}

    /** Gives each operator the id of the state that it takes. Call it once. */
    static void connect(Verdict verdict, Snapshot snapshot) {
        Plan plan = verdict.matching.after;
        verdict.record();
        nameLinesOfCode(plan);
        restore(plan, Uids.assign(plan.operators, verdict.predecessors, snapshot), snapshot);
    }

    /** Tells the launcher's RecordWatch to which statements each generated class belongs. */
    private static void nameLinesOfCode(Plan plan) {
        plan.operators.forEach(operator -> {
            StreamNode node = operator.node;
            if (node.getOperatorFactory() instanceof CodeGenOperatorFactory) {
                String code = ((CodeGenOperatorFactory<?>) node.getOperatorFactory())
                        .getGeneratedClass()
                        .getClassName();
                String lines = operator.feeds.keySet().stream()
                        .filter(plan.inserts::containsKey)
                        .flatMap(table -> plan.inserts.get(table).lines.stream())
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(","));
                plan.graph.getJobConfiguration().setString("waterwheel.lines-of-code." + code, lines);
            }
        });
    }

    /** Changes the graph so that these operators find their state. */
    private static void restore(Plan plan, List<Plan.Operator> operators, Snapshot snapshot) {
        Map<Integer, Integer> saved = new HashMap<>();
        for (Plan.Operator operator : operators) {
            SET_UID.call(operator.node, operator.uid);
            if (snapshot.operators.containsKey(operator.id)) {
                saved.put(
                        operator.node.getId(),
                        snapshot.operators.get(operator.id).getMaxParallelism());
            }
        }
        Chains.fit(plan.graph, saved);
    }
}
