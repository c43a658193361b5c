package dev.waterwheel.sql.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.waterwheel.sql.script.Digests;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.apache.flink.util.StringUtils;
import org.junit.jupiter.api.Test;

class UidsTest {
    private static final int MAX_PARALLELISM = 128;

    private final Snapshot snapshot = new Snapshot();

    private static Plan.Operator operator(String meaning, String table, int position) {
        Plan.Operator operator = new Plan.Operator();
        operator.meaning = meaning;
        operator.feeds = Map.of(table, 1L);
        operator.position = Digests.digest(position);
        operator.parallelism = 1;
        return operator;
    }

    private static Plan.Operator withFlinksId(Plan.Operator operator) {
        operator.id = operator.position;
        return operator;
    }

    private static Plan.Operator withOwnId(Plan.Operator operator) {
        Uids.generate(List.of(operator), Set.of());
        return operator;
    }

    private static String idOf(String uid) {
        return StringUtils.byteToHexString(Murmur3.hash(uid));
    }

    /** Flink 2 has a name and a uid before the other arguments. */
    private OperatorState save(Plan.Operator operator) throws ReflectiveOperationException {
        OperatorID id = new OperatorID(StringUtils.hexStringToByte(operator.id));
        var constructor = OperatorState.class.getConstructors()[0];
        Object[] args = constructor.getParameterCount() == 3
                ? new Object[] {id, 1, MAX_PARALLELISM}
                : new Object[] {null, null, id, 1, MAX_PARALLELISM};
        OperatorState state = (OperatorState) constructor.newInstance(args);
        snapshot.operators.put(operator.id, state);
        return state;
    }

    private void saveWithState(Plan.Operator operator) throws ReflectiveOperationException {
        save(operator).setCoordinatorState(new ByteStreamStateHandle("position", new byte[1]));
    }

    @Test
    void anUnchangedJobKeepsFlinksIds() throws Exception {
        Plan.Operator old = withFlinksId(operator("sum", "t", 1));
        Plan.Operator now = operator("sum", "t", 1);
        saveWithState(old);
        assertEquals(List.of(), Uids.assign(List.of(now), Map.of(now, old), snapshot));
        assertEquals(old.id, now.id);
    }

    @Test
    void anOperatorAtAnotherPositionGetsAUidForItsOldId() throws Exception {
        Plan.Operator old = withFlinksId(operator("sum", "t", 1));
        Plan.Operator now = operator("sum", "t", 2);
        saveWithState(old);
        Uids.assign(List.of(now), Map.of(now, old), snapshot);
        assertEquals(old.id, idOf(now.uid));
    }

    @Test
    void anOperatorWithoutPredecessorNeverTakesSavedState() throws Exception {
        Plan.Operator old = withOwnId(operator("sum", "t", 1));
        Plan.Operator now = operator("sum", "t", 1);
        saveWithState(old);
        Uids.assign(List.of(now), Map.of(), snapshot);
        assertEquals(now.id, idOf(now.uid));
        assertNotEquals(old.id, now.id);
    }

    @Test
    void emptyStateDoesNotLimitTheParallelism() throws Exception {
        Plan.Operator old = withOwnId(operator("map", "t", 1));
        Plan.Operator now = operator("map", "t", 1);
        now.parallelism = MAX_PARALLELISM + 1;
        save(old);
        Uids.assign(List.of(now), Map.of(now, old), snapshot);
        assertNotEquals(old.id, now.id);
    }

    @Test
    void anIdFollowsFromTheMeaningAndNotFromTheOrder() {
        List<Plan.Operator> first = List.of(operator("sum", "a", 1), operator("sum", "b", 2));
        List<Plan.Operator> second =
                List.of(operator("sum", "b", 1), operator("count", "c", 2), operator("sum", "a", 3));
        Uids.generate(first, Set.of());
        Uids.generate(second, Set.of());
        assertEquals(List.of(first.get(0).id, first.get(1).id), List.of(second.get(2).id, second.get(0).id));
    }

    @Test
    void equalOperatorsGetDifferentIds() {
        List<Plan.Operator> twins = List.of(operator("sum", "t", 1), operator("sum", "t", 2));
        Uids.generate(twins, Set.of());
        assertNotEquals(twins.get(0).id, twins.get(1).id);
    }
}
