package dev.waterwheel.launcher;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.client.deployment.application.EmbeddedJobClient;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.PipelineExecutorServiceLoader;
import org.apache.flink.runtime.checkpoint.CheckpointStatsSnapshot;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStats;
import org.apache.flink.runtime.dispatcher.DispatcherGateway;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.apache.flink.runtime.executiongraph.AccessExecutionVertex;
import org.apache.flink.runtime.messages.FlinkJobNotFoundException;
import org.apache.flink.runtime.scheduler.ExecutionGraphInfo;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.concurrent.ScheduledExecutor;
import org.apache.flink.util.concurrent.ScheduledExecutorServiceAdapter;

/**
 * The JobManager's own parts, taken from the environment that Flink made for the call. Flink has no other way to them, and
 * its versions differ in the type of a timeout: hence the reflection.
 */
final class Cluster {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ScheduledExecutor TIMER = new ScheduledExecutorServiceAdapter(
            Executors.newSingleThreadScheduledExecutor(task -> daemon(task, "waterwheel-timer")));

    final PipelineExecutorServiceLoader loader;
    /** Ids of the jobs that this call handed in: the first is the call's answer. */
    final Collection<JobID> submitted;
    /** The directory that the agent named for the job's checkpoints, whatever the program sets; null: none. */
    final String checkpoints;
    final DispatcherGateway gateway;

    @SuppressWarnings("unchecked")
    Cluster(StreamExecutionEnvironment env) throws ReflectiveOperationException {
        loader = (PipelineExecutorServiceLoader) field(StreamExecutionEnvironment.class, PipelineExecutorServiceLoader.class).get(env);
        submitted = (Collection<JobID>) field(loader.getClass(), Collection.class).get(loader);
        gateway = (DispatcherGateway) field(loader.getClass(), DispatcherGateway.class).get(loader);
        checkpoints = env.getConfiguration().get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
    }

    /** Whether this JVM is shutting down. */
    static boolean isEnding() {
        Thread hook = new Thread();
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            Runtime.getRuntime().removeShutdownHook(hook);
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** The first field of a type: names of fields change more often. */
    static Field field(Class<?> owner, Class<?> type) throws NoSuchFieldException {
        for (Field field : owner.getDeclaredFields()) {
            if (field.getType() == type) {
                field.setAccessible(true);
                return field;
            }
        }
        throw new NoSuchFieldException(owner.getName() + " has no " + type.getName());
    }

    /** Calls a method of the dispatcher that takes a job id and a timeout. */
    @SuppressWarnings("unchecked")
    static <T> CompletableFuture<T> ask(DispatcherGateway gateway, String name, JobID job) {
        for (Method method : DispatcherGateway.class.getMethods()) {
            Class<?>[] types = method.getParameterTypes();
            if (!method.getName().equals(name) || types.length != 2 || types[0] != JobID.class) {
                continue;
            }
            try {
                return (CompletableFuture<T>) method.invoke(gateway, job, timeout(types[1], TIMEOUT));
            } catch (InvocationTargetException e) {
                return CompletableFuture.failedFuture(e.getCause());
            } catch (ReflectiveOperationException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        return CompletableFuture.failedFuture(new NoSuchMethodException(name));
    }

    /** A duration as the type that this version of Flink has for timeouts. */
    static Object timeout(Class<?> type, Duration duration) throws ReflectiveOperationException {
        return type == Duration.class ? duration : type.getMethod("fromDuration", Duration.class).invoke(null, duration);
    }

    /** Whether the JobManager has, or had, a job of this id. */
    boolean knows(JobID job) throws Exception {
        try {
            Cluster.<JobStatus>ask(gateway, "requestJobStatus", job).get();
            return true;
        } catch (ExecutionException e) {
            if (ExceptionUtils.findThrowable(e, FlinkJobNotFoundException.class).isPresent()) {
                return false;
            }
            throw e;
        }
    }

    /** Changes each time that this JobManager becomes the leader. */
    Object leadership() {
        return gateway.getFencingToken();
    }

    /** The object behind the gateway, which has the JobManager's jars and class loaders. */
    Object dispatcher() {
        Object address = Fields.get(Proxy.getInvocationHandler(gateway), "rpcEndpoint");
        Object actor = Fields.get(Fields.get(address, "actorCell"), "_actor");
        return Objects.requireNonNull(Fields.get(actor, "rpcEndpoint"), "This version of Flink has another dispatcher");
    }

    /** Throws if the job has ended. */
    boolean allTasksRun(JobID job) throws Exception {
        AccessExecutionGraph graph = Cluster.<AccessExecutionGraph>ask(gateway, "requestJob", job).get();
        if (graph.getState().isTerminalState()) {
            throw new IllegalStateException("The job is " + graph.getState());
        }
        boolean all = graph.getState() == JobStatus.RUNNING;
        for (AccessExecutionVertex task : graph.getAllExecutionVertices()) {
            all &= task.getExecutionState() == ExecutionState.RUNNING || task.getExecutionState() == ExecutionState.FINISHED;
        }
        return all;
    }

    /** Completes as soon as a job has ended, in whichever way. Flink's client would ask ever more rarely. */
    CompletableFuture<?> awaitEnd(JobID job) {
        return ask(gateway, "requestJobResult", job);
    }

    void cancel(JobID job) {
        ask(gateway, "cancelJob", job);
    }

    /** Whether a job that finished did so since it was stopped with a savepoint. */
    CompletableFuture<Boolean> stopped(JobID job) {
        return Cluster.<ExecutionGraphInfo>ask(gateway, "requestExecutionGraphInfo", job).thenApply(info -> {
            CheckpointStatsSnapshot stats = info.getArchivedExecutionGraph().getCheckpointStatsSnapshot();
            if (stats == null) {
                return false;
            }
            CompletedCheckpointStats savepoint = stats.getHistory().getLatestSavepoint();
            CompletedCheckpointStats checkpoint = stats.getHistory().getLatestCompletedCheckpoint();
            return savepoint != null && savepoint.getProperties().isSynchronous()
                    && (checkpoint == null || checkpoint.getCheckpointId() <= savepoint.getCheckpointId());
        });
    }

    /** A client that can wait for a job, as programs have it in application mode. */
    JobClient client(JobID job, ClassLoader classes) {
        try {
            Object constructor = EmbeddedJobClient.class.getConstructors()[0];
            java.lang.reflect.Constructor<?> make = (java.lang.reflect.Constructor<?>) constructor;
            return (JobClient) make.newInstance(job, gateway, TIMER, timeout(make.getParameterTypes()[3], TIMEOUT), classes);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("This version of Flink has another job client", e);
        }
    }
}
