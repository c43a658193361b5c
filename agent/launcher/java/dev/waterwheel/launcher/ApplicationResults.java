package dev.waterwheel.launcher;

import java.io.IOException;
import java.lang.reflect.Constructor;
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
 * the job, and then one for its application. It refuses to start with the first alone, for ever. Older versions have no
 * applications: hence the reflection.
 */
final class ApplicationResults {
    private static final Logger LOG = LoggerFactory.getLogger(ApplicationResults.class);

    private ApplicationResults() {}

    /** The saved dirty results of applications, and those that are missing for jobs. Flink then finishes their cleanup. */
    static Set<?> withMissing(Set<?> saved, JobResultStore jobs) throws IOException {
        try {
            Map<Object, Object> byApplication = new HashMap<>();
            for (Object result : saved) {
                byApplication.put(callGetter(result, "getApplicationId"), result);
            }
            for (JobResult job : jobs.getDirtyResults()) {
                Object application = ((Optional<?>) callGetter(job, "getApplicationId")).orElse(null);
                if (isOnlyJobOf(application, job) && !byApplication.containsKey(application)) {
                    LOG.info("Job {} has ended, but the result of its application was not saved", job.getJobId());
                    byApplication.put(application, resultOf(application, job));
                }
            }
            return new HashSet<>(byApplication.values());
        } catch (ReflectiveOperationException e) {
            LOG.warn("This build of Flink has other results of applications. They stay as they are", e);
            return saved;
        }
    }

    /** Such an application has the id of its job, and ends with it. Flink recovers any other from its own store. */
    private static boolean isOnlyJobOf(Object application, JobResult job) {
        return job.getJobId().toHexString().equals(String.valueOf(application));
    }

    private static Object resultOf(Object application, JobResult job) throws ReflectiveOperationException {
        Class<?> states = Class.forName("org.apache.flink.api.common.ApplicationState");
        Object status = ((Optional<?>) callGetter(job, "getJobStatus"))
                .map(JobStatus.class::cast)
                .orElse(JobStatus.FAILED);
        Constructor<?> result = Class.forName("org.apache.flink.runtime.highavailability.ApplicationResult")
                .getDeclaredConstructor(application.getClass(), states, String.class, long.class, long.class);
        result.setAccessible(true);
        return result.newInstance(
                application,
                states.getMethod("fromJobStatus", JobStatus.class).invoke(null, status),
                callGetter(job, "getJobName"),
                callGetter(job, "getStartTime"),
                callGetter(job, "getEndTime"));
    }

    private static Object callGetter(Object owner, String name) throws ReflectiveOperationException {
        return owner.getClass().getMethod(name).invoke(owner);
    }
}
