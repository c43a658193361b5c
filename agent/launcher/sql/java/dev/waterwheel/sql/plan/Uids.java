package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.script.Digests;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.util.StringUtils;

/** Chooses the uids of operators. Flink finds an operator's state by the hash of its uid. */
public final class Uids {
    private Uids() {}

    /** Sets id and uid in the new plan, and returns the operators whose uid Flink has to be told. */
    public static List<Plan.Operator> assign(List<Plan.Operator> all, Map<Plan.Operator, Plan.Operator> predecessors, Snapshot snapshot) {
        // A job that has Flink's ids keeps them while they fit, so an older agent can still run it.
        if (all.stream().allMatch(now -> predecessors.containsKey(now) && predecessors.get(now).id.equals(now.position))) {
            all.forEach(now -> now.id = now.position);
            return List.of();
        }
        predecessors.forEach((now, old) -> {
            OperatorState saved = snapshot.operators.get(old.id);
            boolean fits = saved == null || saved.getMaxParallelism() >= now.parallelism; // Flink demands that of empty state too
            if (old.uid != null && fits || snapshot.hasState(old.id) || snapshot.hasFinished(old.id)) {
                now.id = old.id;
                now.uid = old.uid != null ? old.uid : Murmur3.textWithHash(StringUtils.hexStringToByte(old.id));
            }
        });
        generate(all, snapshot.operators.keySet());
        return all;
    }

    /**
     * Gives a uid to each operator without one. It follows from the meaning, and from no more than tells the operator from
     * the others, so most state is found even without its plan.
     */
    public static void generate(List<Plan.Operator> operators, Set<String> reserved) {
        Set<String> taken = new HashSet<>(reserved);
        Map<String, Integer> uses = new HashMap<>();
        for (Plan.Operator operator : operators) {
            taken.add(operator.id);
            choices(operator).forEach(uid -> uses.merge(uid, 1, Integer::sum));
        }
        for (Plan.Operator operator : operators) {
            List<String> choices = choices(operator);
            String uid = choices.stream().filter(choice -> uses.get(choice) == 1).findFirst().orElse(choices.get(choices.size() - 1));
            for (int n = 1; operator.id == null; n++) {
                operator.uid = Digests.digest(uid, n);
                String id = StringUtils.byteToHexString(Murmur3.hash(operator.uid));
                operator.id = taken.add(id) ? id : null;
            }
        }
    }

    private static List<String> choices(Plan.Operator operator) {
        String meaning = Digests.digest(operator.meaning, operator.role, operator.locations);
        return List.of(meaning, Digests.digest(meaning, operator.feeds.keySet()), Digests.digest(meaning, operator.feeds.keySet(), operator.exact));
    }
}
