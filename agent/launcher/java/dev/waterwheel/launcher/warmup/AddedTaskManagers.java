package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.FlinkMembers.CLASS_PATH;
import static dev.waterwheel.internals.FlinkMembers.JAR_KEYS;

import org.apache.flink.api.common.JobID;
import org.slf4j.LoggerFactory;

/** What the TaskManagers that a rescale adds can load before they get tasks of the running job. */
public final class AddedTaskManagers {
    /** The newest job of a program, with its files and no code yet; null: there is none. */
    private static volatile TaskManagerWarmUp running;

    private static volatile TaskManagerWarmUp next;

    private AddedTaskManagers() {}

    /** Takes the JobGraph or ExecutionPlan of a job that starts or comes back. */
    public static void noteJob(JobID job, Object graph) {
        try {
            running = new TaskManagerWarmUp(job, JAR_KEYS.call(graph), CLASS_PATH.call(graph), new NeededCode());
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(AddedTaskManagers.class)
                    .info("Added TaskManagers will load the job only at its restart", e);
        }
    }

    /** Takes the code of the program as the check of a rescale has built it. */
    public static void noteCode(NeededCode code) {
        TaskManagerWarmUp job = running;
        next = job == null ? null : job.with(code);
    }

    /** Null: no check has run in this JobManager. */
    public static TaskManagerWarmUp warmUp() {
        return next;
    }
}
