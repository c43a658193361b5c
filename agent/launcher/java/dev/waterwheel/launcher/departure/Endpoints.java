package dev.waterwheel.launcher.departure;

import static dev.waterwheel.internals.FlinkMembers.CHECKPOINT_OF_TYPE;
import static dev.waterwheel.internals.FlinkMembers.COORDINATOR_HANDLER;
import static dev.waterwheel.internals.FlinkMembers.EXECUTING_GRAPH;
import static dev.waterwheel.internals.FlinkMembers.FAILURES;
import static dev.waterwheel.internals.FlinkMembers.GO_TO_RESTARTING;
import static dev.waterwheel.internals.FlinkMembers.GRAPH_HANDLER;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_TASK_MANAGERS;
import static dev.waterwheel.internals.FlinkMembers.RUN_IN_MAIN_THREAD;
import static dev.waterwheel.internals.FlinkMembers.SCHEDULER;
import static dev.waterwheel.internals.FlinkMembers.SCHEDULER_STATE;

import dev.waterwheel.launcher.cluster.Actors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.runtime.executiongraph.ExecutionGraph;
import org.apache.flink.runtime.executiongraph.ExecutionVertex;
import org.apache.flink.runtime.jobmaster.JobMaster;
import org.apache.flink.runtime.jobmaster.JobMasterGateway;
import org.apache.flink.runtime.resourcemanager.ResourceManager;
import org.apache.flink.runtime.resourcemanager.ResourceManagerGateway;
import org.apache.flink.runtime.rest.messages.taskmanager.TaskManagerInfo;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.runtime.scheduler.adaptive.AdaptiveScheduler;
import org.apache.flink.runtime.taskmanager.TaskManagerLocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs and slots of this JobManager, reached through its RPC service. */
final class Endpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Endpoints.class);
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(2);

    private final Actors actors;

    Endpoints(RpcService service) {
        actors = new Actors(service);
    }

    boolean leads() {
        return !actors.list(ResourceManager.class).isEmpty();
    }

    boolean hasJobs() {
        return !actors.list(JobMaster.class).isEmpty();
    }

    /** Whether the TaskManagers that stay have a free slot for each one that is used on those that leave. */
    boolean hasSlotsWithout(Set<String> leaving) {
        int spare = 0;
        try {
            for (ResourceManager<?> manager : actors.list(ResourceManager.class)) {
                ResourceManagerGateway gateway = manager.getSelfGateway(ResourceManagerGateway.class);
                CompletableFuture<Collection<TaskManagerInfo>> all =
                        REQUEST_TASK_MANAGERS.call(gateway, ANSWERS_WITHIN);
                for (TaskManagerInfo info : all.get(ANSWERS_WITHIN.toMillis(), TimeUnit.MILLISECONDS)) {
                    spare += info.getNumberAvailableSlots()
                            - (leaving.contains(info.getResourceId().toString()) ? info.getNumberSlots() : 0);
                }
            }
        } catch (Exception e) {
            LOG.warn("Cannot count the free slots", e);
            return false;
        }
        return spare >= 0;
    }

    /** Completes when each job has taken a checkpoint, or has failed to. */
    CompletableFuture<Void> checkpoint(Duration limit) {
        List<CompletableFuture<?>> taken = new ArrayList<>();
        for (JobMaster job : actors.list(JobMaster.class)) {
            taken.add(checkpoint(job, limit).exceptionally(e -> {
                LOG.info("No checkpoint was taken for the leaving pods: {}", e.toString());
                return null;
            }));
        }
        return CompletableFuture.allOf(taken.toArray(new CompletableFuture<?>[0]));
    }

    /**
     * Cancels the tasks of each job that has a slot on one of some TaskManagers (null: of all jobs), and starts them again after a
     * pause. Unlike the loss of a TaskManager, this is no failure: Flink's back-off does not grow.
     */
    CompletableFuture<Void> restartTasks(Set<String> taskManagers, Duration pause) {
        List<CompletableFuture<?>> begun = new ArrayList<>();
        for (JobMaster job : actors.list(JobMaster.class)) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            Runnable restart = () -> {
                try {
                    restartInMainThread(job, taskManagers, pause);
                } catch (RuntimeException | LinkageError e) {
                    LOG.warn(
                            "Cannot restart the tasks of this build of Flink. It will count the leaving pods as a failure",
                            e);
                }
                done.complete(null);
            };
            try {
                RUN_IN_MAIN_THREAD.call(job, restart);
                begun.add(done);
            } catch (RuntimeException e) {
                LOG.warn("Cannot reach the scheduler of this build of Flink", e);
            }
        }
        return CompletableFuture.allOf(begun.toArray(new CompletableFuture<?>[0]));
    }

    private static void restartInMainThread(JobMaster job, Set<String> taskManagers, Duration pause) {
        Object scheduler = SCHEDULER.get(job);
        if (!(scheduler instanceof AdaptiveScheduler)) {
            return; // a batch job repeats only the tasks that it loses
        }
        Object state = SCHEDULER_STATE.get(scheduler);
        if (!EXECUTING_GRAPH.isExpectedIn(state)) {
            return;
        }
        ExecutionGraph graph = EXECUTING_GRAPH.call(state);
        if (taskManagers != null && !usesAny(graph, taskManagers)) {
            return;
        }
        List<Object> args =
                new ArrayList<>(List.of(graph, GRAPH_HANDLER.call(state), COORDINATOR_HANDLER.call(state), pause));
        if (GO_TO_RESTARTING.parameterTypes(scheduler).length > args.size() + 1) {
            args.add(null); // Flink 2 can be told the next parallelism
        }
        args.add(FAILURES.call(state));
        GO_TO_RESTARTING.call(scheduler, args.toArray());
    }

    private static boolean usesAny(ExecutionGraph graph, Set<String> taskManagers) {
        for (ExecutionVertex task : graph.getAllExecutionVertices()) {
            TaskManagerLocation location = task.getCurrentAssignedResourceLocation();
            if (location != null
                    && taskManagers.contains(location.getResourceID().toString())) {
                return true;
            }
        }
        return false;
    }

    private static CompletableFuture<Object> checkpoint(JobMaster job, Duration limit) {
        try {
            return CHECKPOINT_OF_TYPE.call(
                    job.getSelfGateway(JobMasterGateway.class), CheckpointType.CONFIGURED, limit);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
