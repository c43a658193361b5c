package dev.waterwheel.launcher;

import dev.waterwheel.internals.Fields;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.state.OperatorStateHandle;

/** A source whose system can be asked whether it still has a saved position. It holds no object of the job's classes. */
abstract class AskedSource {
    /** For one answer of the system. */
    static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final int MOST_BYTES = 16 << 20;

    /** What the agent is told. Threads that ask add to it. */
    private final Map<String, Object> facts = new TreeMap<>();

    /** Null: the system of this source is not asked. Takes the factory of its operator. */
    static AskedSource of(Object factory) {
        for (Object part : Fields.find(factory, any -> TopicSource.fits(any) || LogSource.fits(any))) {
            return TopicSource.fits(part) ? new TopicSource(part) : LogSource.of(part);
        }
        return null;
    }

    /** Whether the job's start changes the answer, so that the start has to wait for it. */
    abstract boolean isAskedFirst();

    /** Changes nothing in the system. The state is null if the source has none; isFirst: the job has not restored before. */
    abstract void ask(OperatorState saved, boolean isFirst, ClassLoader classes) throws Exception;

    final synchronized void tell(String fact, Object value) {
        facts.put(fact, value);
    }

    /** The position tells one gap from another: each restore from it finds the same gap again. */
    final void tellGap(String cause, String origin, Object position, long count, long further) {
        tell(
                "gap",
                Map.of(
                        "cause", cause,
                        "origin", origin,
                        "position", Digest.of(position),
                        "count", count,
                        "further", further));
    }

    final synchronized Map<String, Object> facts() {
        return new TreeMap<>(facts);
    }

    /** The elements of a list state of arrays of bytes. */
    static List<ByteBuffer> elements(OperatorState operator, String state) throws IOException {
        List<ByteBuffer> all = new ArrayList<>();
        for (OperatorSubtaskState task : operator == null ? List.<OperatorSubtaskState>of() : operator.getStates()) {
            for (OperatorStateHandle handle : task.getManagedOperatorState()) {
                OperatorStateHandle.StateMetaInfo list =
                        handle.getStateNameToPartitionOffsets().get(state);
                if (list == null || list.getOffsets().length == 0) {
                    continue;
                }
                try (InputStream in = handle.openInputStream()) {
                    byte[] bytes = in.readNBytes((int) Math.min(handle.getStateSize(), MOST_BYTES));
                    for (long start : list.getOffsets()) {
                        all.add(element(bytes, (int) start));
                    }
                }
            }
        }
        return all;
    }

    /** Fails if the state is compressed. */
    private static ByteBuffer element(byte[] bytes, int start) {
        int length = ByteBuffer.wrap(bytes).getInt(start);
        return ByteBuffer.wrap(bytes, start + Integer.BYTES, length).slice();
    }
}
