package dev.waterwheel.launcher;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.runtime.executiongraph.ExecutionGraph;
import org.apache.flink.runtime.executiongraph.ExecutionVertex;
import org.apache.flink.runtime.jobmaster.JobMaster;
import org.apache.flink.runtime.jobmaster.JobMasterGateway;
import org.apache.flink.runtime.resourcemanager.ResourceManager;
import org.apache.flink.runtime.resourcemanager.ResourceManagerGateway;
import org.apache.flink.runtime.rest.messages.taskmanager.TaskManagerInfo;
import org.apache.flink.runtime.rpc.RpcEndpoint;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.runtime.scheduler.SchedulerNG;
import org.apache.flink.runtime.scheduler.adaptive.AdaptiveScheduler;
import org.apache.flink.runtime.taskmanager.TaskManagerLocation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs and slots of this JobManager, reached through its RPC service. They are Flink's internals: hence the reflection. */
final class Endpoints {
    private static final Logger LOG = LoggerFactory.getLogger(Endpoints.class);
    private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(2);

    /** The service's endpoints by their actors, and the lock that guards them. */
    private final Map<?, ?> actors;

    private final Object lock;

    Endpoints(RpcService service) throws ReflectiveOperationException {
        actors = (Map<?, ?>) Cluster.field(service.getClass(), Map.class).get(service);
        lock = Cluster.field(service.getClass(), Object.class).get(service);
    }

    private <T> List<T> running(Class<T> type) {
        synchronized (lock) {
            return actors.values().stream()
                    .filter(type::isInstance)
                    .map(type::cast)
                    .collect(Collectors.toList());
        }
    }

    boolean leads() {
        return !running(ResourceManager.class).isEmpty();
    }

    boolean hasJobs() {
        return !running(JobMaster.class).isEmpty();
    }

    /** Whether the TaskManagers that stay have a free slot for each one that is used on those that leave. */
    boolean hasSlotsWithout(Set<String> leaving) {
        int spare = 0;
        try {
            for (ResourceManager<?> manager : running(ResourceManager.class)) {
                ResourceManagerGateway gateway = manager.getSelfGateway(ResourceManagerGateway.class);
                CompletableFuture<Collection<TaskManagerInfo>> all =
                        call(ResourceManagerGateway.class, gateway, "requestTaskManagerInfo", ANSWERS_WITHIN);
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
        for (JobMaster job : running(JobMaster.class)) {
            taken.add(call(
                            JobMasterGateway.class,
                            job.getSelfGateway(JobMasterGateway.class),
                            "triggerCheckpoint",
                            limit,
                            CheckpointType.CONFIGURED)
                    .exceptionally(e -> {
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
        for (JobMaster job : running(JobMaster.class)) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            Runnable restart = () -> {
                try {
                    restartInMainThread(job, taskManagers, pause);
                } catch (ReflectiveOperationException | RuntimeException e) {
                    LOG.warn(
                            "Cannot restart the tasks of this build of Flink. It will count the leaving pods as a failure",
                            e);
                }
                done.complete(null);
            };
            try {
                method(RpcEndpoint.class, "runAsync").invoke(job, restart);
                begun.add(done);
            } catch (ReflectiveOperationException e) {
                LOG.warn("Cannot reach the scheduler of this build of Flink", e);
            }
        }
        return CompletableFuture.allOf(begun.toArray(new CompletableFuture<?>[0]));
    }

    private static void restartInMainThread(JobMaster job, Set<String> taskManagers, Duration pause)
            throws ReflectiveOperationException {
        Object scheduler = Cluster.field(JobMaster.class, SchedulerNG.class).get(job);
        if (!(scheduler instanceof AdaptiveScheduler)) {
            return; // a batch job repeats only the tasks that it loses
        }
        Field stateField = AdaptiveScheduler.class.getDeclaredField("state");
        stateField.setAccessible(true);
        Object state = stateField.get(scheduler);
        if (!state.getClass().getSimpleName().equals("Executing")) {
            return;
        }
        Class<?> withGraph = state.getClass().getSuperclass();
        ExecutionGraph graph =
                (ExecutionGraph) method(withGraph, "getExecutionGraph").invoke(state);
        if (taskManagers != null && !usesAny(graph, taskManagers)) {
            return;
        }
        List<Object> args = new ArrayList<>(List.of(
                graph,
                method(withGraph, "getExecutionGraphHandler").invoke(state),
                method(withGraph, "getOperatorCoordinatorHandler").invoke(state),
                pause));
        Method goToRestarting = method(AdaptiveScheduler.class, "goToRestarting");
        if (goToRestarting.getParameterCount() > args.size() + 1) {
            args.add(null); // Flink 2 can be told the next parallelism
        }
        args.add(method(withGraph, "getFailures").invoke(state));
        goToRestarting.invoke(scheduler, args.toArray());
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

    /** Calls a method of a gateway whose last parameter is a timeout. */
    @SuppressWarnings("unchecked")
    private static <T> CompletableFuture<T> call(
            Class<?> type, Object gateway, String name, Duration timeout, Object... args) {
        try {
            for (Method method : type.getMethods()) {
                if (method.getName().equals(name) && method.getParameterCount() == args.length + 1) {
                    Object[] all = Arrays.copyOf(args, args.length + 1);
                    all[args.length] = Cluster.timeout(method.getParameterTypes()[args.length], timeout);
                    return (CompletableFuture<T>) method.invoke(gateway, all);
                }
            }
            throw new NoSuchMethodException(name);
        } catch (ReflectiveOperationException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Method method(Class<?> owner, String name) throws NoSuchMethodException {
        for (Method method : owner.getDeclaredMethods()) {
            if (method.getName().equals(name)) {
                method.setAccessible(true);
                return method;
            }
        }
        throw new NoSuchMethodException(owner.getName() + "." + name);
    }
}
