package dev.waterwheel.launcher.session;

import static dev.waterwheel.internals.FlinkMembers.APPLICATION_ID;
import static dev.waterwheel.internals.FlinkMembers.APPLICATION_OF_JOB;
import static dev.waterwheel.internals.FlinkMembers.APPLICATION_STATE;
import static dev.waterwheel.internals.FlinkMembers.NEW_APPLICATION_RESULT;
import static dev.waterwheel.internals.FlinkMembers.RESULT_END;
import static dev.waterwheel.internals.FlinkMembers.RESULT_NAME;
import static dev.waterwheel.internals.FlinkMembers.RESULT_START;
import static dev.waterwheel.internals.FlinkMembers.RESULT_STATUS;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.highavailability.JobResultStore;
import org.apache.flink.runtime.jobmaster.JobResult;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a JobManager of Flink 2.3 start after it ended between two writes. At the end of a job, Flink saves a dirty result for
 * the job, and then one for its application. It refuses to start with the first alone, for ever.
 */
final class ApplicationResults {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationResults.class);

    private ApplicationResults() {}

    /** The saved dirty results of applications, and those that are missing for jobs. Flink then finishes their cleanup. */
    static Set<?> withMissing(Set<?> saved, JobResultStore jobs) throws IOException {
        try {
            Map<Object, Object> byApplication = new HashMap<>();
            for (Object result : saved) {
                byApplication.put(APPLICATION_ID.call(result), result);
            }
            for (JobResult job : jobs.getDirtyResults()) {
                Object application = APPLICATION_OF_JOB.<Optional<?>>call(job).orElse(null);
                if (isOnlyJobOf(application, job) && !byApplication.containsKey(application)) {
                    LOG.info("Job {} has ended, but the result of its application was not saved", job.getJobId());
                    byApplication.put(application, resultOf(application, job));
                }
            }
            return new HashSet<>(byApplication.values());
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("This build of Flink has other results of applications. They stay as they are", e);
            return saved;
        }
    }

    /** Such an application has the id of its job, and ends with it. Flink recovers any other from its own store. */
    private static boolean isOnlyJobOf(Object application, JobResult job) {
        return job.getJobId().toHexString().equals(String.valueOf(application));
    }

    private static Object resultOf(Object application, JobResult job) {
        ClassLoader flink = JobResult.class.getClassLoader();
        JobStatus status = RESULT_STATUS.<Optional<JobStatus>>call(job).orElse(JobStatus.FAILED);
        return NEW_APPLICATION_RESULT.call(
                NEW_APPLICATION_RESULT.ownerIn(flink),
                application,
                APPLICATION_STATE.call(APPLICATION_STATE.ownerIn(flink), status),
                RESULT_NAME.call(job),
                RESULT_START.call(job),
                RESULT_END.call(job));
    }
}
