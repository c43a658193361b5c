package dev.waterwheel.launcher.fence;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.cluster.Proxies;
import dev.waterwheel.launcher.submit.Jobs;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.messages.FlinkJobNotFoundException;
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
        Object[] suspended = {JobStatus.SUSPENDED};
        assertEquals(
                1, gate.call(method(CompletedCheckpointStore.class, "shutdown"), suspended, calls::incrementAndGet));
    }

    @Test
    void aJobThatIsCanceledOrFailsKeepsTheRecordOfItsCheckpoints() throws Exception {
        List<JobStatus> told = new ArrayList<>();
        CheckpointIDCounter flink = Proxies.wrap(CheckpointIDCounter.class, null, (method, args, none) -> {
            told.add((JobStatus) args[0]);
            return null;
        });
        CheckpointIDCounter counter = Proxies.wrap(CheckpointIDCounter.class, flink, gate::call);
        List.of(JobStatus.CANCELED, JobStatus.FAILED, JobStatus.FINISHED).forEach(counter::shutdown);
        assertEquals(List.of(JobStatus.SUSPENDED, JobStatus.SUSPENDED, JobStatus.FINISHED), told);
    }

    @Test
    void aProgramLeavesItsJobsToTheNextLeader() {
        assertTrue(Jobs.isSuspended(CompletableFuture.completedFuture(JobStatus.SUSPENDED)));
        assertTrue(Jobs.isSuspended(CompletableFuture.failedFuture(new TimeoutException())));
        assertFalse(Jobs.isSuspended(CompletableFuture.completedFuture(JobStatus.RUNNING)));
        assertFalse(Jobs.isSuspended(CompletableFuture.failedFuture(new FlinkJobNotFoundException(new JobID()))));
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
        assertTrue(Fit.has(Feature.TAKEOVER));
    }
}
