package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.GraphMembers.NEW_OPERATOR_STATE;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_UID;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.memory.DataOutputSerializer;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.OperatorStreamStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TestKafkaSinkLeavesForPlainFlink in e2e/suite has the state of the real connector. */
class PendingCommitsTest {
    private static final String STATE = "streaming_committer_raw_states";
    private static final String SAVEPOINT = "/a/savepoints/t1-r2-0/savepoint-1";
    private static final OperatorID SINK = new OperatorID(1, 2);
    private static final int COLLECTOR_MAGIC = 0xb91f252c;

    @TempDir
    Path root;

    @BeforeEach
    void recordTwoCommits() {
        record(SINK, "kafka:9092", "orders-0-7", "orders-0-8");
    }

    @Test
    void aTaskLosesItsTransactionsIfEachIsProven() throws IOException {
        assertEquals(0, kept(SAVEPOINT, SINK, pending("orders-0-7")));
        assertEquals(0, kept("/a/t1/r2/checkpoints/0f/chk-8/_metadata", SINK, pending("orders-0-7", "orders-0-8")));
        assertEquals(1, kept(SAVEPOINT, SINK, pending("orders-0-8", "orders-0-9")));
        assertEquals(1, kept(SAVEPOINT, SINK, pending("orders-1-7")));
    }

    @Test
    void anEqualTransactionOnOtherBrokersIsNoProof() throws IOException {
        OperatorID mirror = new OperatorID(3, 4);
        record(mirror, "mirror:9092", "orders-0-6");

        assertEquals(1, kept(SAVEPOINT, mirror, pending("orders-0-7")));
        assertEquals(1, kept("/a/savepoints/t1-r3-0/savepoint-2", SINK, pending("orders-0-7")));
        assertEquals(1, kept("/copy", SINK, pending("orders-0-7")));
    }

    @Test
    void stateOfAnotherFormatStays() throws IOException {
        assertEquals(1, kept(SAVEPOINT, SINK, new byte[] {-1, 6, 0, 0, 's', 'N', 'a', 'P', 'p', 'Y'}));
        assertEquals(1, kept(SAVEPOINT, SINK, pendingInVersion(2, "orders-0-7")));
    }

    private void record(OperatorID operator, String brokers, String... ids) {
        for (String id : ids) {
            new CommitRecord(root + "/a/t1/r2/checkpoints", null)
                    .add(operator.toHexString(), List.of(new Transaction(brokers, id, 40, (short) 1)));
        }
    }

    /** How many elements remain of a task's state that has one. */
    private int kept(String snapshot, OperatorID id, byte[] element) throws IOException {
        var list = new OperatorStateHandle.StateMetaInfo(new long[] {0}, OperatorStateHandle.Mode.SPLIT_DISTRIBUTE);
        var handle = new OperatorStreamStateHandle(Map.of(STATE, list), new ByteStreamStateHandle("state", element));
        OperatorState operator = OPERATOR_UID.isExpected()
                ? NEW_OPERATOR_STATE.call(OperatorState.class, null, null, id, 1, 1)
                : NEW_OPERATOR_STATE.call(OperatorState.class, id, 1, 1);
        operator.putState(
                0,
                OperatorSubtaskState.builder().setManagedOperatorState(handle).build());

        PendingCommits.dropProven(new CheckpointMetadata(8, List.of(operator), List.of()), root + snapshot);

        OperatorStateHandle after =
                operator.getState(0).getManagedOperatorState().iterator().next();
        return after.getStateNameToPartitionOffsets().get(STATE).getOffsets().length;
    }

    private static byte[] pending(String... ids) throws IOException {
        return pendingInVersion(1, ids);
    }

    /** The element that a committer of Flink 1.20 saves for one checkpoint. Later versions read it too. */
    private static byte[] pendingInVersion(int version, String... ids) throws IOException {
        DataOutputSerializer task = withInts(0, 0, ids.length);
        for (String id : ids) {
            DataOutputSerializer committable = withInts();
            committable.writeShort(1);
            committable.writeLong(40);
            committable.writeUTF(id);
            DataOutputSerializer request = nest(withInts(version), committable);
            request.write(withInts(0, 0).getCopyOfBuffer());
            nest(task, request);
        }
        task.write(withInts(ids.length, 0, 0).getCopyOfBuffer());
        DataOutputSerializer checkpoint = nest(withInts(0, 8, 1, 1, 1), task);
        DataOutputSerializer collector = nest(withInts(COLLECTOR_MAGIC, 1, 1), checkpoint);
        return nest(withInts(), nest(withInts(2), collector)).getCopyOfBuffer();
    }

    private static DataOutputSerializer withInts(int... numbers) throws IOException {
        DataOutputSerializer out = new DataOutputSerializer(64);
        for (int number : numbers) {
            out.writeInt(number);
        }
        return out;
    }

    private static DataOutputSerializer nest(DataOutputSerializer outer, DataOutputSerializer inner)
            throws IOException {
        outer.writeInt(inner.length());
        outer.write(inner.getCopyOfBuffer());
        return outer;
    }
}
