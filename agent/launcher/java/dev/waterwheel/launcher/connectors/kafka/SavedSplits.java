package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.launcher.SeekRefused;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.StateObjectCollection;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.OperatorStreamStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;

/** The positions that a Kafka source has in a snapshot. Each has a fixed length, so it can change while all other bytes stay. */
final class SavedSplits {
    private static final String STATE = "SourceReaderState";

    final List<SeekPlan.Partition> partitions = new ArrayList<>();

    /** A replay keeps its account behind each split. */
    boolean hasOpenAccount;

    private final OperatorState operator;
    private final Map<OperatorStateHandle, byte[]> contents = new IdentityHashMap<>();

    /** By the name of each partition: its bytes, from its position on. */
    private final Map<String, ByteBuffer> positions = new HashMap<>();

    /** The state is null if the source has none. */
    SavedSplits(OperatorState operator) throws IOException {
        this.operator = operator;
        for (OperatorSubtaskState task : operator == null ? List.<OperatorSubtaskState>of() : operator.getStates()) {
            for (OperatorStateHandle handle : task.getManagedOperatorState()) {
                try (InputStream in = handle.openInputStream()) {
                    contents.put(handle, in.readNBytes((int) handle.getStateSize()));
                }
                OperatorStateHandle.StateMetaInfo list =
                        handle.getStateNameToPartitionOffsets().get(STATE);
                for (long start : list == null ? new long[0] : list.getOffsets()) {
                    read(ByteBuffer.wrap(contents.get(handle)).position((int) start));
                }
            }
        }
        partitions.sort(Comparator.<SeekPlan.Partition, String>comparing(one -> one.topic)
                .thenComparingInt(one -> one.number));
    }

    private void read(ByteBuffer split) throws SeekRefused {
        int length = split.getInt();
        int end = split.position() + length;
        if (split.getInt() != 0 || split.getInt() != length - 2 * Integer.BYTES) {
            throw new SeekRefused(
                    "the source's positions have a format that is not known. Snapshots must not be compressed");
        }
        byte[] topic = new byte[split.getShort()];
        int number = split.get(topic).getInt();
        ByteBuffer longs = split.limit(end).slice();
        SeekPlan.Partition partition =
                new SeekPlan.Partition(new String(topic, StandardCharsets.UTF_8), number, longs.getLong(0));
        partitions.add(partition);
        positions.put(partition.name(), longs);
        // Behind the position and the split's end come the account's next offset and its end.
        hasOpenAccount |=
                longs.remaining() >= 4 * Long.BYTES && longs.getLong(2 * Long.BYTES) < longs.getLong(3 * Long.BYTES);
    }

    /** Changes the state in memory. No file of the snapshot changes. */
    void move(Map<String, Long> targets) {
        targets.forEach((name, offset) -> positions.get(name).putLong(0, offset));
        new HashMap<>(operator.getSubtaskStates()).forEach((index, task) -> {
            StateObjectCollection<OperatorStateHandle> handles = new StateObjectCollection<>();
            task.getManagedOperatorState()
                    .forEach(handle -> handles.add(new OperatorStreamStateHandle(
                            handle.getStateNameToPartitionOffsets(),
                            new ByteStreamStateHandle(UUID.randomUUID().toString(), contents.get(handle)))));
            operator.putState(
                    index, task.toBuilder().setManagedOperatorState(handles).build());
        });
    }
}
