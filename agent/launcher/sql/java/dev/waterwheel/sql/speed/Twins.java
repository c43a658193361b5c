package dev.waterwheel.sql.speed;

import static dev.waterwheel.internals.PlannerMembers.CALLS_NEED_RETRACTION;
import static dev.waterwheel.internals.PlannerMembers.DESCRIPTION;
import static dev.waterwheel.internals.PlannerMembers.GENERATES_UPDATE_BEFORE;
import static dev.waterwheel.internals.PlannerMembers.GROUPING;
import static dev.waterwheel.internals.PlannerMembers.INPUT_CHANGES;
import static dev.waterwheel.internals.PlannerMembers.INPUT_UPSERT_KEY;
import static dev.waterwheel.internals.PlannerMembers.LEFT_UPSERT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.NEEDS_RETRACTION;
import static dev.waterwheel.internals.PlannerMembers.OUTPUT_TYPE;
import static dev.waterwheel.internals.PlannerMembers.RIGHT_UPSERT_KEYS;
import static dev.waterwheel.internals.PlannerMembers.STATES_OF_NODE;
import static dev.waterwheel.internals.PlannerMembers.STATE_TTL;
import static dev.waterwheel.internals.PlannerMembers.TOTALS;
import static dev.waterwheel.sql.speed.Traits.kindOf;

import dev.waterwheel.internals.DeclaredField;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Proves that a plan with a mini-batch has the state of the plan without one. The two may differ only by assigners, by
 * totals in two phases, and by the code of totals and deduplications. That code saves the same values under the same names, and
 * empties its batch before each checkpoint. Assigners and first phases save nothing.
 */
public final class Twins {
    static final String TOTAL = "GroupAggregate";
    private static final String ASSIGNER = "MiniBatchAssigner";
    private static final String FIRST_PHASE = "LocalGroupAggregate";
    private static final String SECOND_PHASE = "GlobalGroupAggregate";

    /** What decides on a node's state and on the changes that it sends, beside its description. */
    private static final List<DeclaredField> LAYOUT = List.of(
            NEEDS_RETRACTION,
            CALLS_NEED_RETRACTION,
            GENERATES_UPDATE_BEFORE,
            LEFT_UPSERT_KEYS,
            RIGHT_UPSERT_KEYS,
            INPUT_CHANGES,
            INPUT_UPSERT_KEY);

    /** Merging parts of these gives what adding their rows one by one gives. */
    private static final Pattern MERGEABLE = Pattern.compile("(COUNT|SUM|\\$SUM0|MIN|MAX|AVG)\\(.*");

    private final Map<Object, Object> plainOf = new HashMap<>();
    private final Function<Object, List<Object>> inputs;

    public Twins(Function<Object, List<Object>> inputs) {
        this.inputs = inputs;
    }

    /** Whether a node has no twin of its own. */
    public static boolean onlyBatches(Object node) {
        return List.of(ASSIGNER, FIRST_PHASE).contains(kindOf(node));
    }

    /** Whether a mini-batch gives other code to a node with state. */
    public static boolean worksInBatches(Object node) {
        return List.of(TOTAL, SECOND_PHASE, "Deduplicate", "ChangelogNormalize").contains(kindOf(node));
    }

    /** For a node that only batches, the twin of its input. */
    public Object plainOf(Object batched) {
        return onlyBatches(batched) ? plainOf(input(batched)) : plainOf.get(batched);
    }

    /** Takes nodes of both plans in the same order, and compares all that leads to them. */
    public boolean areAll(List<Object> plain, List<Object> batched) {
        return plain.size() == batched.size()
                && IntStream.range(0, plain.size()).allMatch(i -> are(plain.get(i), batched.get(i)));
    }

    private boolean are(Object plain, Object batched) {
        if (kindOf(batched).equals(ASSIGNER)) {
            return describe(batched).contains("mode=[ProcTime]") && are(plain, input(batched));
        }
        Object known = plainOf.putIfAbsent(batched, plain);
        if (known != null) {
            return known == plain;
        }
        if (!layoutOf(plain).equals(layoutOf(batched))) {
            return false;
        }
        if (kindOf(batched).equals(SECOND_PHASE)) {
            return kindOf(plain).equals(TOTAL) && isInTwoPhases(plain, batched);
        }
        // In one phase, some versions of Flink drop the rest of a batch after a key that has only rows to take back.
        boolean mayDropRows = kindOf(batched).equals(TOTAL) && NEEDS_RETRACTION.<Boolean>get(batched);
        // Flink 2 then plans updates of the first row of each key. A job gets the same answer on each version.
        boolean keepsFirstRows = describe(batched).contains("keep=[FirstRow]");
        return !mayDropRows
                && !keepsFirstRows
                && plain.getClass() == batched.getClass()
                && describe(plain).equals(describe(batched))
                && areAll(inputs.apply(plain), inputs.apply(batched));
    }

    /** A total in one phase ignores a row that is taken back after its key has expired. One in two phases would count it. */
    private boolean isInTwoPhases(Object total, Object secondPhase) {
        Object shuffle = input(secondPhase);
        Object firstPhase = input(shuffle);
        boolean forgetsChangingRows = NEEDS_RETRACTION.<Boolean>get(total) && expires(total);
        if (!kindOf(firstPhase).equals(FIRST_PHASE) || !kindOf(input(total)).equals("Exchange")) {
            return false;
        }
        plainOf.put(shuffle, input(total));
        List<String> calls = callsOf(total);
        return !forgetsChangingRows
                && calls.stream().allMatch(MERGEABLE.asMatchPredicate())
                && calls.equals(callsOf(firstPhase))
                && calls.equals(callsOf(secondPhase))
                && Arrays.equals(GROUPING.<int[]>get(total), GROUPING.<int[]>get(firstPhase))
                && are(input(input(total)), input(firstPhase));
    }

    private Object input(Object node) {
        return inputs.apply(node).get(0);
    }

    static List<String> callsOf(Object total) {
        return Stream.of(TOTALS.<Object[]>get(total)).map(Object::toString).collect(Collectors.toList());
    }

    private static String describe(Object node) {
        return DESCRIPTION.<String>call(node).replaceAll("\\$cor\\d+|, miniBatch=\\[true]", "");
    }

    private static List<Object> layoutOf(Object node) {
        Object[] fields = LAYOUT.stream()
                .map(field -> field.ofAny(node))
                .map(value -> value instanceof List ? ((List<?>) value).toArray() : value)
                .toArray();
        return List.of(Arrays.deepToString(fields), OUTPUT_TYPE.call(node), ttlsOf(node));
    }

    static boolean expires(Object node) {
        return !ttlsOf(node).stream().allMatch(Duration::isZero);
    }

    private static List<Duration> ttlsOf(Object node) {
        List<?> states = STATES_OF_NODE.ofAny(node);
        return states == null
                ? List.of()
                : states.stream().map(state -> STATE_TTL.<Duration>get(state)).collect(Collectors.toList());
    }
}
