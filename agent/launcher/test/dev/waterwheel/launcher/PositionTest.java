package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.waterwheel.launcher.guard.Runs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.OperatorStateHandle.Mode;
import org.apache.flink.runtime.state.OperatorStateHandle.StateMetaInfo;
import org.apache.flink.runtime.state.OperatorStreamStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.junit.jupiter.api.Test;

class PositionTest {
    private static final OperatorID SOURCE = new OperatorID(1, 1);
    private static final OperatorID OTHER = new OperatorID(2, 2);

    private static ByteStreamStateHandle bytes(String text) {
        return new ByteStreamStateHandle(text, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Each two characters are one element of the state. */
    private static OperatorState operator(OperatorID id, String name, String elements, String coordinator) {
        long[] offsets =
                LongStream.range(0, elements.length() / 2).map(i -> 2 * i).toArray();
        OperatorStreamStateHandle handle = new OperatorStreamStateHandle(
                Map.of(name, new StateMetaInfo(offsets, Mode.SPLIT_DISTRIBUTE)), bytes(elements));
        OperatorState state = Runs.state(id);
        state.putState(
                0,
                OperatorSubtaskState.builder().setManagedOperatorState(handle).build());
        if (!coordinator.isEmpty()) {
            state.setCoordinatorState(bytes(coordinator));
        }
        return state;
    }

    private static OperatorState source(String splits, String coordinator) {
        return operator(SOURCE, "SourceReaderState", splits, coordinator);
    }

    private static Map<String, Object> position(OperatorState... operators) throws IOException {
        return Position.answer(List.of(operators), List.of(SOURCE.toHexString()));
    }

    @Test
    void onlyReadingChangesIt() throws IOException {
        Map<String, Object> before = position(source("a1b1", "found"), operator(OTHER, "pending", "t1", ""));
        assertEquals(true, before.get("complete"));
        assertEquals(before, position(source("b1a1", "found more"), operator(OTHER, "pending", "t2", "")));
        assertNotEquals(before, position(source("a1b2", "found")));
        assertNotEquals(position(source("", "one file done")), position(source("", "two files done")));
    }

    @Test
    void aSourceFunctionHasItsOwnNames() throws IOException {
        assertNotEquals(position(operator(SOURCE, "next", "n1", "")), position(operator(SOURCE, "next", "n2", "")));
    }

    @Test
    void aSourceWithoutStateHasNone() throws IOException {
        assertEquals(
                Map.of("digest", "", "complete", false),
                position(Runs.state(SOURCE), operator(OTHER, "pending", "t1", "")));
    }
}
