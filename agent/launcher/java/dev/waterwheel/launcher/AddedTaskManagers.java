package dev.waterwheel.launcher;

import java.net.URL;
import java.util.List;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.blob.PermanentBlobKey;
import org.slf4j.LoggerFactory;

/** What the TaskManagers that a rescale adds can load before they get tasks of the running job. */
final class AddedTaskManagers {
    /** The newest job of a program, with its files and no code yet; null: there is none. */
    private static volatile TaskManagerWarmUp running;

    private static volatile TaskManagerWarmUp next;

    private AddedTaskManagers() {}

    /** Takes the JobGraph or ExecutionPlan of a job that starts or comes back. */
    @SuppressWarnings("unchecked")
    static void noteJob(JobID job, Object graph) {
        try {
            List<PermanentBlobKey> jars = (List<PermanentBlobKey>)
                    graph.getClass().getMethod("getUserJarBlobKeys").invoke(graph);
            List<URL> classPath =
                    (List<URL>) graph.getClass().getMethod("getClasspaths").invoke(graph);
            running = new TaskManagerWarmUp(job, jars, classPath, new NeededCode());
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger(AddedTaskManagers.class)
                    .info("Added TaskManagers will load the job only at its restart", e);
        }
    }

    /** Takes the code of the program as the check of a rescale has built it. */
    static void noteCode(NeededCode code) {
        TaskManagerWarmUp job = running;
        next = job == null ? null : job.with(code);
    }

    /** Null: no check has run in this JobManager. */
    static TaskManagerWarmUp warmUp() {
        return next;
    }
}
