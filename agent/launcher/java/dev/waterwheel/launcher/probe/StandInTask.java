package dev.waterwheel.launcher.probe;

import static dev.waterwheel.internals.GraphMembers.TASK_ENVIRONMENT;

import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobInfoImpl;
import org.apache.flink.api.common.TaskInfoImpl;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.accumulators.AccumulatorRegistry;
import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.runtime.executiongraph.ExecutionAttemptID;
import org.apache.flink.runtime.externalresource.ExternalResourceInfoProvider;
import org.apache.flink.runtime.metrics.groups.UnregisteredMetricGroups;
import org.apache.flink.runtime.taskmanager.TaskManagerRuntimeInfo;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.runtime.tasks.ProcessingTimeService;
import org.apache.flink.streaming.runtime.tasks.ProcessingTimeServiceFactory;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.apache.flink.streaming.runtime.tasks.mailbox.MailboxExecutorFactory;
import org.apache.flink.util.SimpleUserCodeClassLoader;
import org.apache.flink.util.clock.SystemClock;
import org.objenesis.ObjenesisStd;

/** As much of a task as an operator without state needs. It has no threads, and its timers never fire. */
final class StandInTask extends StreamTask<Object, StreamOperator<Object>> {
    /** It is never called: a real task needs the network and the memory of a TaskManager. */
    private StandInTask() throws Exception {
        super(null);
    }

    static StandInTask create(StreamGraph graph, ClassLoader classes) {
        JobID job = new JobID();
        Map<String, Object> answers = new HashMap<>();
        answers.put("getJobID", job);
        answers.put("getJobInfo", new JobInfoImpl(job, "check"));
        answers.put("getTaskInfo", new TaskInfoImpl("check", 1, 0, 1, 0));
        answers.put("getJobConfiguration", graph.getJobConfiguration());
        answers.put("getTaskConfiguration", new Configuration());
        answers.put("getExecutionConfig", graph.getExecutionConfig());
        answers.put("getUserCodeClassLoader", SimpleUserCodeClassLoader.create(classes));
        answers.put("getMetricGroup", UnregisteredMetricGroups.createUnregisteredTaskMetricGroup());
        answers.put("getAccumulatorRegistry", new AccumulatorRegistry(job, ExecutionAttemptID.randomId()));
        answers.put("getDistributedCacheEntries", Map.of());
        answers.put("getExternalResourceInfoProvider", ExternalResourceInfoProvider.NO_EXTERNAL_RESOURCES);
        answers.put(
                "getTaskManagerInfo",
                standIn(TaskManagerRuntimeInfo.class, Map.of("getConfiguration", new Configuration())));
        StandInTask task = new ObjenesisStd(false).newInstance(StandInTask.class);
        TASK_ENVIRONMENT.set(task, standIn(Environment.class, answers));
        return task;
    }

    /**
     * Answers by the names of methods, and ignores those without a result. Any other call throws a LinkageError, which is never taken
     * for the fault of a record.
     */
    static <T> T standIn(Class<T> type, Map<String, ?> answers) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getReturnType() != void.class && !answers.containsKey(method.getName())) {
                throw new LinkageError("A check has no " + type.getSimpleName() + "." + method.getName());
            }
            return answers.get(method.getName());
        }));
    }

    @Override
    public MailboxExecutorFactory getMailboxExecutorFactory() {
        return priority -> null;
    }

    @Override
    public ProcessingTimeServiceFactory getProcessingTimeServiceFactory() {
        Map<String, Object> answers = new HashMap<>();
        answers.put("getCurrentProcessingTime", System.currentTimeMillis());
        answers.put("getClock", SystemClock.getInstance());
        answers.put("registerTimer", null);
        return mailbox -> standIn(ProcessingTimeService.class, answers);
    }

    @Override
    protected void init() {}
}
