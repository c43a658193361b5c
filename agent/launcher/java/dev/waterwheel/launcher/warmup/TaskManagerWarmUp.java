package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.FlinkMembers.LIBRARIES;
import static dev.waterwheel.internals.FlinkMembers.LOADED_JOBS;
import static dev.waterwheel.internals.FlinkMembers.TASK_ENVIRONMENT;
import static dev.waterwheel.internals.FlinkMembers.TASK_EXECUTOR;

import dev.waterwheel.launcher.files.CacheEndpoint;
import java.io.IOException;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.runtime.blob.PermanentBlobKey;
import org.apache.flink.runtime.execution.Environment;
import org.slf4j.LoggerFactory;

/** The step of the warm-up job by which a TaskManager downloads the jars of the job that follows, and loads its classes. */
public final class TaskManagerWarmUp extends RichMapFunction<Long, Long> {
    private static final long serialVersionUID = 1L;

    /** Null: there is nothing to prepare. */
    private final JobID job;

    private final ArrayList<PermanentBlobKey> jars;
    private final ArrayList<URL> classPath;
    public final NeededCode code;

    TaskManagerWarmUp(JobID job, List<PermanentBlobKey> jars, List<URL> classPath, NeededCode code) {
        this.job = job;
        this.jars = new ArrayList<>(jars);
        this.classPath = new ArrayList<>(classPath);
        this.code = code;
    }

    static TaskManagerWarmUp nothing() {
        return new TaskManagerWarmUp(null, List.of(), List.of(), new NeededCode());
    }

    TaskManagerWarmUp with(NeededCode needed) {
        return new TaskManagerWarmUp(job, jars, classPath, needed);
    }

    @Override
    public void open(OpenContext context) {
        if (job == null) {
            return;
        }
        try {
            Environment task = TASK_ENVIRONMENT.get(getRuntimeContext());
            Object taskExecutor = TASK_EXECUTOR.get(task.getTaskManagerActions());
            Object libraries = LIBRARIES.get(taskExecutor);
            boolean runsJobAlready = LOADED_JOBS.<Map<?, ?>>get(libraries).containsKey(job);
            if (!runsJobAlready) {
                PreparedClassLoader.prepare(libraries, job, jars, classPath, code::loadForTaskManager);
            }
            CacheEndpoint.start(task);
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(TaskManagerWarmUp.class).warn("The job's classes are loaded only at its start", e);
        }
    }

    @Override
    public Long map(Long number) {
        return number;
    }
}
