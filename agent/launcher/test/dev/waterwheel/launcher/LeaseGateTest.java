package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.highavailability.AbstractHaServices;
import org.apache.flink.runtime.leaderelection.DefaultLeaderElectionService;
import org.apache.flink.runtime.leaderelection.LeaderElectionDriver;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.junit.jupiter.api.Test;

class LeaseGateTest {
    private static final Method BEGIN = method(CheckpointIDCounter.class, "getAndIncrement");
    private static final Method RECORD = method(CompletedCheckpointStore.class, "addCheckpointAndSubsumeOldestOne");

    private final AtomicBoolean leads = new AtomicBoolean(true);
    private final AtomicInteger calls = new AtomicInteger();
    private final LeaseGate gate = new LeaseGate(leads::get);

    private static Method method(Class<?> type, String name) {
        return Stream.of(type.getMethods())
                .filter(method -> method.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void theLeaderTakesCheckpoints() throws Exception {
        assertEquals(1, gate.call(BEGIN, null, calls::incrementAndGet));
        assertEquals(2, gate.call(RECORD, null, calls::incrementAndGet));
    }

    @Test
    void aFormerLeaderBeginsAndRecordsNoneButCanShutDown() throws Exception {
        leads.set(false);
        assertThrows(PossibleInconsistentStateException.class, () -> gate.call(BEGIN, null, calls::incrementAndGet));
        assertThrows(PossibleInconsistentStateException.class, () -> gate.call(RECORD, null, calls::incrementAndGet));
        assertEquals(1, gate.call(method(CompletedCheckpointStore.class, "shutdown"), null, calls::incrementAndGet));
    }

    @Test
    void aCheckpointThatWasRecordedDuringATakeoverIsNotCommitted() {
        assertThrows(
                PossibleInconsistentStateException.class, () -> gate.call(RECORD, null, () -> leads.getAndSet(false)));
    }

    @Test
    void aLeaseThatCannotBeReadIsNotHeld() {
        LeaseGate blind = new LeaseGate(() -> {
            throw new IOException("the API server is away");
        });
        assertThrows(PossibleInconsistentStateException.class, () -> blind.call(RECORD, null, calls::incrementAndGet));
        assertEquals(0, calls.get());
    }

    @Test
    void thisFlinkHasItsLeaseWhereTheGateLooks() throws Exception {
        assertNotNull(Cluster.field(AbstractHaServices.class, DefaultLeaderElectionService.class));
        assertNotNull(Cluster.field(DefaultLeaderElectionService.class, LeaderElectionDriver.class));
    }
}
