package dev.waterwheel.launcher.session;

import static dev.waterwheel.internals.FlinkMembers.CANCEL_JOB;
import static dev.waterwheel.internals.FlinkMembers.CLUSTER_COMPONENT;
import static dev.waterwheel.internals.FlinkMembers.JOB_CONFIGURATION;
import static dev.waterwheel.internals.FlinkMembers.JOB_ID;
import static dev.waterwheel.internals.FlinkMembers.LEADING_RESOURCE_MANAGER;
import static dev.waterwheel.internals.FlinkMembers.METRIC_REGISTRY;
import static dev.waterwheel.internals.FlinkMembers.PUT_GRAPH;
import static dev.waterwheel.internals.FlinkMembers.RECOVER_GRAPH;
import static dev.waterwheel.internals.FlinkMembers.REQUEST_JOB;
import static dev.waterwheel.internals.FlinkMembers.RESOURCE_MANAGER_SERVICE;
import static dev.waterwheel.internals.FlinkMembers.RESTORE_SETTINGS;
import static dev.waterwheel.internals.FlinkMembers.RPC_SERVICE;
import static dev.waterwheel.launcher.cluster.Proxies.wrap;

import dev.waterwheel.internals.DeclaredMethod;
import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.cluster.Actors;
import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.connectors.SourceWatch;
import dev.waterwheel.launcher.departure.Departures;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.fence.Heartbeat;
import dev.waterwheel.launcher.fence.LeaseGate;
import dev.waterwheel.launcher.files.JobCheckpoints;
import dev.waterwheel.launcher.files.Placement;
import dev.waterwheel.launcher.rest.Rest;
import dev.waterwheel.launcher.storage.FirstLogin;
import dev.waterwheel.launcher.submit.Program;
import dev.waterwheel.launcher.warmup.AddedTaskManagers;
import dev.waterwheel.launcher.warmup.StandbyWarmUp;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.CheckpointCoordinator;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CheckpointRecoveryFactory;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.dispatcher.DispatcherGateway;
import org.apache.flink.runtime.dispatcher.DispatcherId;
import org.apache.flink.runtime.entrypoint.ClusterEntrypointUtils;
import org.apache.flink.runtime.entrypoint.EntrypointClusterConfiguration;
import org.apache.flink.runtime.entrypoint.EntrypointClusterConfigurationParserFactory;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.leaderelection.LeaderInformation;
import org.apache.flink.runtime.leaderretrieval.LeaderRetrievalService;
import org.apache.flink.runtime.persistence.PossibleInconsistentStateException;
import org.apache.flink.runtime.rpc.RpcEndpoint;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.runtime.rpc.RpcSystemUtils;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.flink.runtime.util.JvmShutdownSafeguard;
import org.apache.flink.runtime.util.LeaderRetrievalUtils;
import org.apache.flink.runtime.util.SignalHandler;

/**
 * Flink's session cluster, with a {@link Fence} around the checkpoint store and counter of each job. These are internal
 * interfaces that differ between versions: hence the proxies. FlinkMembers declares each method that they wait for.
 */
public final class FencedSession extends StandaloneSessionClusterEntrypoint {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static volatile FencedSession running;

    private volatile HighAvailabilityServices services;

    private FencedSession(Configuration config) {
        super(config);
    }

    public static void start(String[] args) {
        EnvironmentInformation.logEnvironmentInfo(LOG, FencedSession.class.getSimpleName(), args);
        SignalHandler.register(LOG);
        JvmShutdownSafeguard.installAsShutdownHook(LOG);
        EntrypointClusterConfiguration given = ClusterEntrypointUtils.parseParametersOrExit(
                args, new EntrypointClusterConfigurationParserFactory(), FencedSession.class);
        running = new FencedSession(loadConfiguration(given));
        runClusterEntrypoint(running);
    }

    @Override
    protected HighAvailabilityServices createHaServices(Configuration config, Executor io, RpcSystemUtils rpc)
            throws Exception {
        FirstLogin.await(config.getString("high-availability.storageDir", ""));
        services = super.createHaServices(config, io, rpc);
        StandbyWarmUp.start(config, services);
        Fit.noteRpc(RPC_SERVICE.get(this));
        Departures.start(config, services, RPC_SERVICE.get(this));
        return wrap(HighAvailabilityServices.class, services, (method, args, flink) -> {
            switch (method.getName()) {
                case "getCheckpointRecoveryFactory":
                    return wrap(CheckpointRecoveryFactory.class, flink.call(), this::create);
                case "getJobGraphStore":
                case "getExecutionPlanStore":
                    return wrap(method.getReturnType(), flink.call(), FencedSession::noteJob);
                case "getResourceManagerLeaderRetriever":
                    return Fit.has(Feature.QUICK_RESTORE)
                            ? Placement.around((LeaderRetrievalService) flink.call())
                            : flink.call();
                case "getApplicationResultStore":
                    return wrap(method.getReturnType(), flink.call(), this::addMissingResults);
                default:
                    return flink.call();
            }
        });
    }

    private Object addMissingResults(Method method, Object[] args, Callable<Object> flink) throws Exception {
        Object result = flink.call();
        return method.getName().equals("getDirtyResults")
                ? ApplicationResults.withMissing((Set<?>) result, services.getJobResultStore())
                : result;
    }

    /** Each job passes Flink's store of graphs before it starts, also one that high availability brings back. */
    private static Object noteJob(Method method, Object[] args, Callable<Object> flink) throws Exception {
        Object result = flink.call();
        Object graph = PUT_GRAPH.is(method) ? args[0] : RECOVER_GRAPH.is(method) ? result : null;
        if (graph != null) {
            JobID job = JOB_ID.call(graph);
            Configuration config = JOB_CONFIGURATION.call(graph);
            SavepointRestoreSettings start = RESTORE_SETTINGS.call(graph);
            Outline.register(job, config);
            JobCheckpoints.register(job, config);
            if (Fit.has(Feature.REST)) {
                Rest.register(job, config);
            }
            if (Outline.of(job) != null) {
                AddedTaskManagers.noteJob(job, graph);
            }
            Fence.register(job, FenceSetup.of(config), !start.restoreSavepoint() && !JobIds.isLater(config));
        }
        return result;
    }

    private Object create(Method method, Object[] args, Callable<Object> flink) throws Exception {
        Object made = behindLease(method.getReturnType(), flink.call());
        if (method.getReturnType() == CompletedCheckpointStore.class) {
            made = recordingDirectory((JobID) args[0], askingSources((JobID) args[0], made));
        }
        Fence fence = method.getName().startsWith("create") ? Fence.of((JobID) args[0]) : null;
        if (fence == null || !fence.setup.fits()) {
            return made;
        }
        JobCheckpoints own = JobCheckpoints.of((JobID) args[0]);
        if (made instanceof CheckpointIDCounter) {
            CheckpointIDCounter counter = (CheckpointIDCounter) made;
            return counter(fence, own == null ? counter : own.around(counter));
        }
        return store(fence, (JobID) args[0], own == null ? made : own.around((CompletedCheckpointStore) made));
    }

    private static Object recordingDirectory(JobID job, Object store) {
        Fence fence = Fence.of(job);
        if (fence == null || fence.setup.directory.isEmpty()) {
            return store;
        }
        return wrap(CompletedCheckpointStore.class, store, (method, args, flink) -> {
            if (method.getName().equals("addCheckpointAndSubsumeOldestOne")) {
                fence.recordDirectory((CompletedCheckpoint) args[0]);
            }
            return flink.call();
        });
    }

    private static Object askingSources(JobID job, Object store) {
        return wrap(CompletedCheckpointStore.class, store, (method, args, flink) -> {
            Object result = flink.call();
            if (method.getName().equals("getLatestCheckpoint") && restoring()) {
                SourceWatch.beforeRestore(job, (CompletedCheckpoint) result);
            } else if (method.getName().equals("addCheckpointAndSubsumeOldestOne")) {
                SourceWatch.noteCheckpoint(job, (CompletedCheckpoint) args[0]);
            } else if (method.getName().equals("shutdown") && Program.last() == null) {
                SourceWatch.forget(job);
            }
            return result;
        });
    }

    private Object behindLease(Class<?> type, Object made) {
        LeaseGate gate = type == CheckpointIDCounter.class || type == CompletedCheckpointStore.class
                ? LeaseGate.of(services)
                : null;
        return gate == null ? made : wrap(type, made, gate::call);
    }

    private static Object counter(Fence fence, CheckpointIDCounter counter) {
        fence.nextNumber = counter::get;
        return wrap(CheckpointIDCounter.class, counter, (method, args, flink) -> {
            Object result = flink.call();
            if (method.getName().equals("getAndIncrement")) {
                fence.beforeSnapshot((Long) result);
            }
            return result;
        });
    }

    private Object store(Fence fence, JobID job, Object store) {
        Heartbeat heartbeat =
                new Heartbeat(fence, () -> askDispatcher(CANCEL_JOB, job), () -> askDispatcher(REQUEST_JOB, job));
        Optional<Rest> rest = startRest(job, heartbeat);
        return wrap(CompletedCheckpointStore.class, store, (method, args, flink) -> {
            switch (method.getName()) {
                case "addCheckpointAndSubsumeOldestOne":
                    try {
                        fence.beforeCommit((CompletedCheckpoint) args[0]);
                        Object subsumed = flink.call();
                        fence.afterCommit((CompletedCheckpoint) args[0]);
                        heartbeat.progress.sawCheckpoint();
                        rest.ifPresent(watch -> watch.sawCheckpoint((CompletedCheckpoint) args[0]));
                        return subsumed;
                    } catch (Exception e) {
                        // After any other exception Flink deletes the checkpoint, which a later term may have chosen.
                        throw new PossibleInconsistentStateException(e);
                    }
                case "getLatestCheckpoint":
                    Object latest = flink.call();
                    if (restoring()) {
                        fence.beforeRestore((CompletedCheckpoint) latest);
                    }
                    return latest;
                case "shutdown":
                    rest.ifPresent(Rest::end);
                    return heartbeat.end((JobStatus) args[0]) ? flink.call() : null;
                default:
                    return flink.call();
            }
        });
    }

    private Optional<Rest> startRest(JobID job, Heartbeat heartbeat) {
        if (!Fit.has(Feature.REST) || !Fit.has(Feature.HANDOVER)) {
            return Optional.empty();
        }
        Actors actors = new Actors(RPC_SERVICE.get(this));
        return Rest.start(job, actors, METRIC_REGISTRY.get(this), heartbeat.progress::sawRest);
    }

    /** Flink also asks from its scheduler's main thread, which must not wait for the storage. */
    private static boolean restoring() {
        String caller = CheckpointCoordinator.class.getName();
        return StackWalker.getInstance()
                .walk(all -> all.anyMatch(f ->
                        f.getClassName().equals(caller) && f.getMethodName().startsWith("restore")));
    }

    public static <T> T askDispatcher(DeclaredMethod method, JobID job) throws Exception {
        return Cluster.<T>ask(dispatcher(), method, job).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** For tools, to which Flink gives no {@link Cluster}. */
    public static DispatcherGateway dispatcher() throws Exception {
        LeaderInformation leader = LeaderRetrievalUtils.retrieveLeaderInformation(
                running.services.getDispatcherLeaderRetriever(), TIMEOUT);
        return RPC_SERVICE
                .<RpcService>get(running)
                .connect(
                        leader.getLeaderAddress(),
                        DispatcherId.fromUuid(leader.getLeaderSessionID()),
                        DispatcherGateway.class)
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Null: another JobManager leads. */
    public static RpcEndpoint resourceManager() {
        Object service = RESOURCE_MANAGER_SERVICE.get(CLUSTER_COMPONENT.get(running));
        return LEADING_RESOURCE_MANAGER.get(service);
    }
}
