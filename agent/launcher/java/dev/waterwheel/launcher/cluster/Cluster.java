package dev.waterwheel.launcher.cluster;

import static dev.waterwheel.internals.FlinkMembers.ACTOR;
import static dev.waterwheel.internals.FlinkMembers.ACTOR_CELL;
import static dev.waterwheel.internals.FlinkMembers.ADDRESS_OF_GATEWAY;
import static dev.waterwheel.internals.FlinkMembers.CANCEL_JOB;
import static dev.waterwheel.internals.FlinkMembers.ENDPOINT_OF_ACTOR;
import static dev.waterwheel.internals.FlinkMembers.EXECUTORS;
import static dev.waterwheel.internals.FlinkMembers.GATEWAY;
import static dev.waterwheel.internals.FlinkMembers.NEW_JOB_CLIENT;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_GRAPH_INFO;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_JOB;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_RESULT;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_STATUS;
import static dev.waterwheel.internals.FlinkMembers.SUBMITTED_JOBS;

import dev.waterwheel.internals.DeclaredMethod;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collection;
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

/** The JobManager's own parts, taken from the environment that Flink made for the call. Flink has no other way to them. */
public final class Cluster {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ScheduledExecutor TIMER = new ScheduledExecutorServiceAdapter(
            Executors.newSingleThreadScheduledExecutor(task -> daemon(task, "waterwheel-timer")));

    /** Why no job of this JobManager has a fence, as a flink.Limit; null: they have one. */
    public static volatile String unfenced;

    public final PipelineExecutorServiceLoader loader;
    /** Ids of the jobs that this call handed in: the first is the call's answer. */
    public final Collection<JobID> submitted;
    /** The directory that the agent named for the job's checkpoints, whatever the program sets; null: none. */
    public final String checkpoints;
    public final DispatcherGateway gateway;

    public Cluster(StreamExecutionEnvironment env) {
        loader = EXECUTORS.get(env);
        submitted = SUBMITTED_JOBS.get(loader);
        gateway = GATEWAY.get(loader);
        checkpoints = env.getConfiguration().get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
    }

    /** Whether this JVM is shutting down. */
    public static boolean isEnding() {
        Thread hook = new Thread();
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            Runtime.getRuntime().removeShutdownHook(hook);
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }

    public static Thread daemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Calls a method of the dispatcher that takes a job id and a timeout. */
    public static <T> CompletableFuture<T> ask(DispatcherGateway gateway, DeclaredMethod method, JobID job) {
        try {
            return method.invoke(gateway, job, TIMEOUT);
        } catch (Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Whether the JobManager has, or had, a job of this id. */
    public boolean knows(JobID job) throws Exception {
        try {
            Cluster.<JobStatus>ask(gateway, REQUEST_STATUS, job).get();
            return true;
        } catch (ExecutionException e) {
            if (ExceptionUtils.findThrowable(e, FlinkJobNotFoundException.class).isPresent()) {
                return false;
            }
            throw e;
        }
    }

    /** Changes each time that this JobManager becomes the leader. */
    public Object leadership() {
        return gateway.getFencingToken();
    }

    /** The object behind the gateway, which has the JobManager's jars and class loaders. */
    public Object dispatcher() {
        Object address = ADDRESS_OF_GATEWAY.get(Proxy.getInvocationHandler(gateway));
        return ENDPOINT_OF_ACTOR.get(ACTOR.get(ACTOR_CELL.get(address)));
    }

    /** Throws if the job has ended. */
    public boolean allTasksRun(JobID job) throws Exception {
        AccessExecutionGraph graph = Cluster.<AccessExecutionGraph>ask(gateway, REQUEST_JOB, job).get();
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
    public CompletableFuture<?> awaitEnd(JobID job) {
        return ask(gateway, REQUEST_RESULT, job);
    }

    public void cancel(JobID job) {
        ask(gateway, CANCEL_JOB, job);
    }

    /** Whether a job that finished did so since it was stopped with a savepoint. */
    public CompletableFuture<Boolean> stopped(JobID job) {
        return Cluster.<ExecutionGraphInfo>ask(gateway, REQUEST_GRAPH_INFO, job).thenApply(info -> {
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
    public JobClient client(JobID job, ClassLoader classes) {
        return NEW_JOB_CLIENT.call(EmbeddedJobClient.class, job, gateway, TIMER, TIMEOUT, classes);
    }
}
