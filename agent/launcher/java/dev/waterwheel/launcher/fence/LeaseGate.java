package dev.waterwheel.launcher.fence;

import static dev.waterwheel.internals.FlinkMembers.ELECTION;
import static dev.waterwheel.internals.FlinkMembers.ELECTION_DRIVER;

import dev.waterwheel.internals.Misfit;
import java.lang.reflect.Method;
import java.util.concurrent.Callable;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.highavailability.AbstractHaServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.leaderelection.LeaderElectionDriver;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.slf4j.LoggerFactory;

/**
 * Lets a JobManager take checkpoints only while the lease names it. Flink does not check that, and a JobManager whose node was
 * frozen believes for a moment that it still leads.
 *
 * <p>Sinks commit only after the last check. The lease then named this JobManager when the checkpoint was already recorded, so each
 * later leader finds that checkpoint.
 */
public final class LeaseGate {
    private final Callable<Boolean> leads;

    LeaseGate(Callable<Boolean> leads) {
        this.leads = leads;
    }

    /** Returns null without high availability, and for a build of Flink that has its lease elsewhere. */
    public static LeaseGate of(HighAvailabilityServices services) {
        if (!(services instanceof AbstractHaServices)) {
            return null;
        }
        try {
            LeaderElectionDriver driver = ELECTION_DRIVER.get(ELECTION.get(services));
            return new LeaseGate(driver::hasLeadership);
        } catch (Misfit | ClassCastException | LinkageError e) {
            LoggerFactory.getLogger(LeaseGate.class)
                    .warn("This build of Flink takes checkpoints without a look at its lease", e);
            return null;
        }
    }

    /** Makes one call to a job's counter or store of checkpoints. */
    public Object call(Method method, Object[] args, Callable<Object> flink) throws Exception {
        if (method.getName().equals("shutdown")) {
            args[0] = keepingRecords((JobStatus) args[0]);
        }
        boolean records = method.getName().equals("addCheckpointAndSubsumeOldestOne");
        if (records || method.getName().equals("getAndIncrement")) {
            requireLease();
        }
        Object result = flink.call();
        if (records) {
            requireLease();
        }
        return result;
    }

    /**
     * At a cancel or failure, Flink first forgets the job's checkpoints and their counter, and only then records the end. If the
     * lease is lost between the two, the job comes back without state and writes over its checkpoints. So they are kept, as for a
     * suspended job. Flink deletes the ConfigMap that names them once the end is recorded.
     */
    private static JobStatus keepingRecords(JobStatus status) {
        return status == JobStatus.CANCELED || status == JobStatus.FAILED ? JobStatus.SUSPENDED : status;
    }

    private void requireLease() throws PossibleInconsistentStateException {
        try {
            if (!leads.call()) {
                throw new IllegalStateException("Another JobManager has taken the job over");
            }
        } catch (Exception e) {
            // After any other exception Flink deletes the checkpoint, which may be recorded.
            throw new PossibleInconsistentStateException(e);
        }
    }
}
