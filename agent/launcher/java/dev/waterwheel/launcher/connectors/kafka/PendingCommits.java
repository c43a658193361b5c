package dev.waterwheel.launcher.connectors.kafka;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.io.SimpleVersionedSerialization;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.core.memory.DataInputDeserializer;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.StateObjectCollection;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.metrics.groups.InternalSinkCommitterMetricGroup;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.OperatorStateHandle.StateMetaInfo;
import org.apache.flink.runtime.state.OperatorStreamStateHandle;
import org.apache.flink.streaming.runtime.operators.sink.committables.CommittableCollectorSerializer;
import org.slf4j.LoggerFactory;

/**
 * Takes the Kafka transactions out of a snapshot that were committed after it. Plain Flink would commit them again, and fail at each
 * start once the broker has forgotten them. Without them, the committer has the state that it had after its commit.
 */
final class PendingCommits {
    private static final String STATE = "streaming_committer_raw_states";

    /** A Kafka transaction takes about 100 bytes. Other sinks can have large committables. */
    private static final int MOST_BYTES = 1 << 20;

    private final RecordedCommits recorded;
    private final String operator;

    private PendingCommits(RecordedCommits recorded, String operator) {
        this.recorded = recorded;
        this.operator = operator;
    }

    /** Changes the metadata of a snapshot in memory. A task keeps all its transactions unless the record proves each of them. */
    static void dropProven(CheckpointMetadata metadata, String snapshot) throws IOException {
        RecordedCommits recorded = RecordedCommits.after(snapshot);
        if (recorded.isEmpty()) {
            return;
        }
        for (OperatorState operator : metadata.getOperatorStates()) {
            PendingCommits pending =
                    new PendingCommits(recorded, operator.getOperatorID().toHexString());
            for (var task : new HashMap<>(operator.getSubtaskStates()).entrySet()) {
                operator.putState(task.getKey(), pending.withoutProven(task.getValue()));
            }
        }
    }

    private OperatorSubtaskState withoutProven(OperatorSubtaskState task) throws IOException {
        StateObjectCollection<OperatorStateHandle> handles = new StateObjectCollection<>();
        for (OperatorStateHandle handle : task.getManagedOperatorState()) {
            handles.add(withoutProven(handle));
        }
        return task.toBuilder().setManagedOperatorState(handles).build();
    }

    /** Flink restores only the elements of a list whose offsets the handle names, so the file stays as it is. */
    private OperatorStateHandle withoutProven(OperatorStateHandle handle) throws IOException {
        StateMetaInfo list = handle.getStateNameToPartitionOffsets().get(STATE);
        if (list == null) {
            return handle;
        }
        List<Long> kept = new ArrayList<>();
        for (long offset : list.getOffsets()) {
            if (!isProven(bytesFrom(handle, offset))) {
                kept.add(offset);
            }
        }
        Map<String, StateMetaInfo> states = new LinkedHashMap<>(handle.getStateNameToPartitionOffsets());
        long[] offsets = kept.stream().mapToLong(Long::longValue).toArray();
        states.put(STATE, new StateMetaInfo(offsets, list.getDistributionMode()));
        return new OperatorStreamStateHandle(states, handle.getDelegateStateHandle());
    }

    private static ByteBuffer bytesFrom(OperatorStateHandle handle, long offset) throws IOException {
        try (FSDataInputStream in = handle.openInputStream()) {
            in.seek(offset);
            return ByteBuffer.wrap(in.readNBytes(MOST_BYTES));
        }
    }

    /** It returns false for the state of another kind of sink, and for a compressed snapshot. */
    private boolean isProven(ByteBuffer element) {
        KafkaCommittables committables = new KafkaCommittables();
        var metrics = InternalSinkCommitterMetricGroup.wrap(UnregisteredMetricsGroup.createOperatorMetricGroup());
        try {
            byte[] collector = new byte[Math.min(element.getInt(), MOST_BYTES)];
            element.get(collector);
            SimpleVersionedSerialization.readVersionAndDeSerialize(
                    new CommittableCollectorSerializer<>(committables, 0, 1, metrics), collector);
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger(PendingCommits.class).info("Operator {} keeps its pending commits", operator, e);
            return false;
        }
        return !committables.proofs.isEmpty() && !committables.proofs.contains(false);
    }

    /** Reads what the connector's KafkaCommittableSerializer writes, and looks each transaction up. */
    private final class KafkaCommittables implements SimpleVersionedSerializer<Boolean> {
        final List<Boolean> proofs = new ArrayList<>();

        @Override
        public int getVersion() {
            return 1;
        }

        @Override
        public Boolean deserialize(int version, byte[] bytes) throws IOException {
            DataInputDeserializer in = new DataInputDeserializer(bytes);
            short epoch = in.readShort();
            long producer = in.readLong();
            String id = in.readUTF();
            boolean isKafkas = version == getVersion() && in.available() == 0;
            boolean isProven = isKafkas && recorded.has(operator, id, producer, epoch);
            proofs.add(isProven);
            return isProven;
        }

        @Override
        public byte[] serialize(Boolean unused) {
            throw new UnsupportedOperationException("an export writes no committable");
        }
    }
}
