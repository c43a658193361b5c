package dev.waterwheel.sql.plain;

import static dev.waterwheel.internals.GraphMembers.MAX_PARALLELISM;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.plain.PlainObstacle.Kind;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;

/**
 * Gives each operator that plain Flink plans its state from a snapshot. Each state must have operators that write the same
 * tables, and each operator that needs state must get one. All else is an obstacle.
 */
final class PlainOperators {
    public final List<Restored> restored = new ArrayList<>();
    public final List<PlainObstacle> obstacles = new ArrayList<>();

    private final Plan plain;
    private final Snapshot snapshot;

    /** For operators of plain Flink, the ids of their counterparts in the snapshot. */
    private final Map<Plan.Operator, String> savedIds = new HashMap<>();

    /** An operator of the exported savepoint. */
    static final class Restored {
        /** The id that Flink generates. */
        public String id;

        /** The id of its state in the snapshot; empty: it has none. */
        public String from;

        public int maxParallelism;
    }

    public PlainOperators(Plan saved, Snapshot snapshot, Plan plain) {
        this.plain = plain;
        this.snapshot = snapshot;
        new Matching(saved, plain, snapshot).predecessors.forEach((now, old) -> {
            if (now.feeds.equals(old.feeds)) {
                savedIds.put(now, old.id);
            }
        });
        plain.operators.stream().filter(this::canTakeACopy).forEach(operator -> copyState(operator, saved));
        findUnclaimedState(saved);
        if (obstacles.isEmpty()) {
            plain.operators.stream()
                    .filter(operator -> operator.stateful && !savedIds.containsKey(operator))
                    .forEach(operator -> refuse(Kind.EMPTY, operator));
        }
        if (obstacles.isEmpty()) {
            chainsOf(plain.graph).forEach(this::restoreChain);
        }
    }

    /** Two sinks with one state would both commit its files and transactions. */
    private boolean canTakeACopy(Plan.Operator operator) {
        boolean lacksState = operator.stateful && !savedIds.containsKey(operator);
        if (!lacksState || operator.sink) {
            return false;
        }
        return kindOf(operator, plain) == Kind.OPERATOR
                || Connectors.of(plain.steps.get(operator.step).options).has(Trait.SHARED_POSITION);
    }

    /** Where plain Flink splits an operator, each part takes the state of the only one that has done its work for any of its tables. */
    private void copyState(Plan.Operator part, Plan saved) {
        boolean isReader = kindOf(part, plain) == Kind.SOURCE;
        List<Plan.Operator> earlier = saved.operators.stream()
                .filter(old -> old.meaning.equals(part.meaning) && old.role.equals(part.role))
                .filter(old -> isReader ? old.locations.equals(part.locations) : old.filters.equals(part.filters))
                .filter(old -> !Collections.disjoint(old.feeds.keySet(), part.feeds.keySet()))
                .collect(Collectors.toList());
        if (earlier.size() == 1 && earlier.get(0).feeds.keySet().containsAll(part.feeds.keySet())) {
            savedIds.put(part, earlier.get(0).id);
        }
    }

    private void findUnclaimedState(Plan saved) {
        Set<String> unclaimed = new TreeSet<>(snapshot.operators.keySet());
        unclaimed.removeIf(id -> !mustBeRestored(id) || savedIds.containsValue(id));
        for (Plan.Operator old : saved.operators) {
            if (unclaimed.remove(old.id) && !old.batching) {
                refuse(kindOf(old, saved), old);
            }
        }
        if (!unclaimed.isEmpty()) {
            obstacles.add(new PlainObstacle(Kind.OPERATOR, List.of()));
        }
    }

    private static Kind kindOf(Plan.Operator operator, Plan plan) {
        if (operator.sink) {
            return Kind.SINK;
        }
        boolean hasNoInput =
                operator.step >= 0 && plan.steps.get(operator.step).changesFrom.isEmpty();
        return hasNoInput ? Kind.SOURCE : Kind.OPERATOR;
    }

    private boolean mustBeRestored(String id) {
        return snapshot.hasState(id) || snapshot.hasFinished(id);
    }

    /**
     * Flink demands one max parallelism of all states of a task, also of empty ones. Only keyed state depends on that number, so
     * the others get the one that fits. {@code Chains} changes the graph instead, which plain Flink cannot do.
     */
    private void restoreChain(StreamNode head, List<Plan.Operator> chain) {
        List<OperatorState> states = chain.stream()
                .map(this::restoredId)
                .map(snapshot.operators::get)
                .filter(Objects::nonNull)
                .collect(Collectors.toList());
        int max = maxParallelismOf(head, states);
        long finished = states.stream().filter(OperatorState::isFullyFinished).count();
        boolean isPartlyFinished = finished > 0 && finished < chain.size();
        boolean hasOneMax = head.getParallelism() <= max && states.stream().allMatch(state -> canHave(state, max));
        if (isPartlyFinished || !hasOneMax) {
            refuse(Kind.CHAIN, chain.get(0));
        }
        for (Plan.Operator operator : chain) {
            Restored entry = new Restored();
            entry.id = operator.position;
            entry.from = restoredId(operator);
            entry.maxParallelism = max;
            restored.add(entry);
        }
    }

    private String restoredId(Plan.Operator operator) {
        String id = savedIds.getOrDefault(operator, "");
        return mustBeRestored(id) ? id : "";
    }

    private static int maxParallelismOf(StreamNode head, List<OperatorState> states) {
        int configured = MAX_PARALLELISM.<Integer>get(head);
        if (configured > 0) {
            return configured;
        }
        return states.stream()
                .max(Comparator.comparing(PlainOperators::isKeyed).thenComparing(OperatorState::getMaxParallelism))
                .map(OperatorState::getMaxParallelism)
                .orElse(KeyGroupRangeAssignment.computeDefaultMaxParallelism(head.getParallelism()));
    }

    private static boolean canHave(OperatorState state, int maxParallelism) {
        return isKeyed(state) ? state.getMaxParallelism() == maxParallelism : state.getParallelism() <= maxParallelism;
    }

    private static boolean isKeyed(OperatorState state) {
        return state.getStates().stream()
                .anyMatch(task -> task.getManagedKeyedState().hasState()
                        || task.getRawKeyedState().hasState());
    }

    /** The operators of each task, by the first of them. */
    private Map<StreamNode, List<Plan.Operator>> chainsOf(StreamGraph graph) {
        Map<StreamNode, List<Plan.Operator>> chains = new LinkedHashMap<>();
        for (Plan.Operator operator : plain.operators) {
            StreamNode head = operator.node;
            while (head.getInEdges().size() == 1
                    && StreamingJobGraphGenerator.isChainable(head.getInEdges().get(0), graph)) {
                head = graph.getSourceVertex(head.getInEdges().get(0));
            }
            chains.computeIfAbsent(head, first -> new ArrayList<>()).add(operator);
        }
        return chains;
    }

    private void refuse(Kind kind, Plan.Operator operator) {
        List<Integer> lines = operator.feeds.keySet().stream()
                .filter(plain.inserts::containsKey)
                .flatMap(table -> plain.inserts.get(table).lines.stream())
                .collect(Collectors.toList());
        obstacles.add(new PlainObstacle(kind, lines));
    }
}
