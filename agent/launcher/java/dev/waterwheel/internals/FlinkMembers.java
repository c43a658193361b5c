package dev.waterwheel.internals;

import static dev.waterwheel.internals.Feature.FENCE;
import static dev.waterwheel.internals.Feature.HANDOVER;
import static dev.waterwheel.internals.Feature.QUICK_RESTORE;
import static dev.waterwheel.internals.Feature.REST;
import static dev.waterwheel.internals.Feature.START;
import static dev.waterwheel.internals.Feature.SWITCH;
import static dev.waterwheel.internals.Feature.TAKEOVER;
import static dev.waterwheel.internals.Feature.WARM_UP;
import static dev.waterwheel.internals.Owners.flink;
import static dev.waterwheel.internals.Owners.library;
import static dev.waterwheel.internals.Owners.rpc;

/** The members of Flink's JobManager and TaskManager. */
public final class FlinkMembers {
    static final String TIME = "org.apache.flink.api.common.time.Time";
    private static final String RUNTIME = "org.apache.flink.runtime.";
    private static final String CLIENT = "org.apache.flink.client.";
    private static final String STREAMING = "org.apache.flink.streaming.api.";

    // Starting a program.
    private static final Owners ENVIRONMENT = flink(STREAMING + "environment.StreamExecutionEnvironment");
    private static final Owners EXECUTOR_LOADER =
            flink(CLIENT + "deployment.application.executors.WebSubmissionExecutorServiceLoader");
    private static final Owners DISPATCHER_GATEWAY = flink(RUNTIME + "dispatcher.DispatcherGateway");
    private static final Owners SUBMITTED_STREAM_GRAPH = flink().since("2.0", STREAMING + "graph.StreamGraph");
    public static final DeclaredField EXECUTORS = ENVIRONMENT.field("executorServiceLoader", START);
    public static final DeclaredField CONTEXT_ENVIRONMENT = ENVIRONMENT.field("contextEnvironmentFactory", START);
    public static final DeclaredField THREAD_ENVIRONMENT =
            ENVIRONMENT.field("threadLocalContextEnvironmentFactory", START);
    public static final DeclaredField SUBMITTED_JOBS = EXECUTOR_LOADER.field("submittedJobIds", START);
    public static final DeclaredField GATEWAY = EXECUTOR_LOADER.field("dispatcherGateway", START);
    public static final DeclaredMethod REQUEST_JOB = DISPATCHER_GATEWAY.method("requestJob(JobID, Duration)", START);
    public static final DeclaredMethod REQUEST_STATUS =
            DISPATCHER_GATEWAY.method("requestJobStatus(JobID, Duration)", START);
    public static final DeclaredMethod REQUEST_RESULT =
            DISPATCHER_GATEWAY.method("requestJobResult(JobID, Duration)", START);
    public static final DeclaredMethod REQUEST_GRAPH_INFO =
            DISPATCHER_GATEWAY.method("requestExecutionGraphInfo(JobID, Duration)", START);
    public static final DeclaredMethod CANCEL_JOB = DISPATCHER_GATEWAY.method("cancelJob(JobID, Duration)", START);
    public static final DeclaredMethod SUBMIT_JOB = DISPATCHER_GATEWAY.method("submitJob", START);
    public static final DeclaredMethod NEW_JOB_CLIENT = flink(CLIENT + "deployment.application.EmbeddedJobClient")
            .method("new(JobID, DispatcherGateway, ScheduledExecutor, Duration, ClassLoader)", START);
    public static final DeclaredMethod SET_JOB_ID = SUBMITTED_STREAM_GRAPH.method("setJobId(JobID)", START);
    public static final DeclaredMethod ADD_JAR_KEY =
            SUBMITTED_STREAM_GRAPH.method("addUserJarBlobKey(PermanentBlobKey)", START);
    public static final DeclaredMethod RUN_PYTHON =
            library(CLIENT + "python.PythonDriver").method("main(String[])", START);
    public static final DeclaredMethod DEFINE_CLASS =
            flink("java.lang.ClassLoader").method("defineClass(String, byte[], int, int)", START);
    static final DeclaredMethod TIME_OF_DURATION = flink().before("2.0", TIME).method("fromDuration(Duration)", START);

    /** Flink 2.3.1 has renamed it, and patches of earlier versions may follow. */
    public static final DeclaredMethod STORE_METADATA = flink(RUNTIME + "checkpoint.Checkpoints")
            .method(
                    "storeCheckpointMetadata(CheckpointMetadata, OutputStream)"
                            + " | storeCheckpointMetadataWithoutExclusiveDir(CheckpointMetadata, OutputStream)",
                    START);

    // The places where the fence stands. A gate that Flink never calls would protect nothing.
    private static final Owners ENTRYPOINT = flink(RUNTIME + "entrypoint.ClusterEntrypoint");
    private static final Owners HA_SERVICES = flink(RUNTIME + "highavailability.HighAvailabilityServices");
    private static final Owners RECOVERY = flink(RUNTIME + "checkpoint.CheckpointRecoveryFactory");
    private static final Owners STORE = flink(RUNTIME + "checkpoint.CompletedCheckpointStore");
    private static final Owners GRAPH_STORE = flink().before("2.0", RUNTIME + "jobmanager.JobGraphStore")
            .since("2.0", RUNTIME + "jobmanager.ExecutionPlanStore");
    private static final Owners SUBMITTED_GRAPH = SUBMITTED_STREAM_GRAPH.and(RUNTIME + "jobgraph.JobGraph");
    public static final DeclaredField RPC_SERVICE = ENTRYPOINT.field("commonRpcService", FENCE);
    public static final DeclaredMethod PUT_GRAPH = GRAPH_STORE.method("putExecutionPlan | putJobGraph", FENCE);
    public static final DeclaredMethod RECOVER_GRAPH =
            GRAPH_STORE.method("recoverExecutionPlan | recoverJobGraph", FENCE);
    public static final DeclaredMethod JOB_ID = SUBMITTED_GRAPH.method("getJobID()", FENCE);
    public static final DeclaredMethod JOB_CONFIGURATION = SUBMITTED_GRAPH.method("getJobConfiguration()", FENCE);
    public static final DeclaredMethod RESTORE_SETTINGS =
            SUBMITTED_GRAPH.method("getSavepointRestoreSettings()", FENCE);

    // Our code calls none of these. It overrides them, or knows them by name in a proxy or a stack.
    static final DeclaredMethod CREATE_HA_SERVICES =
            ENTRYPOINT.method("createHaServices(Configuration, Executor, RpcSystemUtils)", FENCE);
    static final DeclaredMethod GET_RECOVERY = HA_SERVICES.method("getCheckpointRecoveryFactory", FENCE);
    static final DeclaredMethod GET_GRAPH_STORE = HA_SERVICES.method("getExecutionPlanStore | getJobGraphStore", FENCE);
    static final DeclaredMethod CREATE_STORE = RECOVERY.method("createRecoveredCompletedCheckpointStore", FENCE);
    static final DeclaredMethod CREATE_COUNTER = RECOVERY.method("createCheckpointIDCounter", FENCE);
    static final DeclaredMethod ADD_CHECKPOINT = STORE.method("addCheckpointAndSubsumeOldestOne", FENCE);
    static final DeclaredMethod LATEST_CHECKPOINT = STORE.method("getLatestCheckpoint", FENCE);
    static final DeclaredMethod SHUT_DOWN_STORE = STORE.method("shutdown", FENCE);
    static final DeclaredMethod NEXT_NUMBER =
            flink(RUNTIME + "checkpoint.CheckpointIDCounter").method("getAndIncrement", FENCE);
    static final DeclaredMethod RESTORE =
            flink(RUNTIME + "checkpoint.CheckpointCoordinator").method("restoreLatestCheckpointedStateInternal", FENCE);
    static final DeclaredMethod GET_APPLICATION_RESULTS = flink().since(
                    "2.3", RUNTIME + "highavailability.HighAvailabilityServices")
            .method("getApplicationResultStore", TAKEOVER);
    static final DeclaredMethod DIRTY_APPLICATIONS = flink().since(
                    "2.3", RUNTIME + "highavailability.ApplicationResultStore")
            .method("getDirtyResults", TAKEOVER);
    static final DeclaredMethod RUN_TASK = flink(RUNTIME + "taskmanager.Task").method("run()", HANDOVER);
    static final DeclaredMethod ASSIGN_SLOTS = flink(RUNTIME + "scheduler.adaptive.allocator.SlotAllocator")
            .method("determineParallelismAndCalculateAssignment", QUICK_RESTORE);

    // The takeover by another JobManager.
    private static final Owners JOB_RESULT = flink().since("2.3", RUNTIME + "jobmaster.JobResult");
    private static final Owners APPLICATION_RESULT =
            flink().since("2.3", RUNTIME + "highavailability.ApplicationResult");
    public static final DeclaredField ELECTION =
            flink(RUNTIME + "highavailability.AbstractHaServices").field("leaderElectionService", TAKEOVER);
    public static final DeclaredField ELECTION_DRIVER =
            flink(RUNTIME + "leaderelection.DefaultLeaderElectionService").field("leaderElectionDriver", TAKEOVER);
    public static final DeclaredField CHAIN_HEADS = SUBMITTED_STREAM_GRAPH.field("nodeToHeadOperatorCache", TAKEOVER);
    public static final DeclaredMethod APPLICATION_OF_JOB = JOB_RESULT.method("getApplicationId()", TAKEOVER);
    public static final DeclaredMethod RESULT_STATUS = JOB_RESULT.method("getJobStatus()", TAKEOVER);
    public static final DeclaredMethod RESULT_NAME = JOB_RESULT.method("getJobName()", TAKEOVER);
    public static final DeclaredMethod RESULT_START = JOB_RESULT.method("getStartTime()", TAKEOVER);
    public static final DeclaredMethod RESULT_END = JOB_RESULT.method("getEndTime()", TAKEOVER);
    public static final DeclaredMethod APPLICATION_ID = APPLICATION_RESULT.method("getApplicationId()", TAKEOVER);
    public static final DeclaredMethod NEW_APPLICATION_RESULT =
            APPLICATION_RESULT.method("new(ApplicationID, ApplicationState, String, long, long)", TAKEOVER);
    public static final DeclaredMethod APPLICATION_STATE = flink().since(
                    "2.3", "org.apache.flink.api.common.ApplicationState")
            .method("fromJobStatus(JobStatus)", TAKEOVER);

    // The handover from evicted pods.
    private static final Owners PEKKO_SERVICE = rpc(RUNTIME + "rpc.pekko.PekkoRpcService");
    private static final Owners ENDPOINT = flink(RUNTIME + "rpc.RpcEndpoint");
    private static final Owners ADAPTIVE_SCHEDULER = flink(RUNTIME + "scheduler.adaptive.AdaptiveScheduler");
    private static final Owners EXECUTING = flink(RUNTIME + "scheduler.adaptive.Executing");
    public static final DeclaredField ACTORS = PEKKO_SERVICE.field("actors", HANDOVER);
    public static final DeclaredField ACTORS_LOCK = PEKKO_SERVICE.field("lock", HANDOVER);
    public static final DeclaredMethod REQUEST_TASK_MANAGERS = flink(RUNTIME + "resourcemanager.ResourceManagerGateway")
            .method("requestTaskManagerInfo(Duration)", HANDOVER);
    public static final DeclaredMethod CHECKPOINT_OF_TYPE = flink(RUNTIME + "jobmaster.JobMasterGateway")
            .method("triggerCheckpoint(CheckpointType, Duration)", HANDOVER);
    public static final DeclaredMethod RUN_IN_MAIN_THREAD = ENDPOINT.method("runAsync(Runnable)", HANDOVER);
    public static final DeclaredField SCHEDULER =
            flink(RUNTIME + "jobmaster.JobMaster").field("schedulerNG", HANDOVER);
    public static final DeclaredField SCHEDULER_STATE = ADAPTIVE_SCHEDULER.field("state", HANDOVER);
    public static final DeclaredMethod GO_TO_RESTARTING = ADAPTIVE_SCHEDULER.method(
            "goToRestarting(ExecutionGraph, ExecutionGraphHandler, OperatorCoordinatorHandler, Duration, List)"
                    + " | goToRestarting(ExecutionGraph, ExecutionGraphHandler, OperatorCoordinatorHandler, Duration,"
                    + " VertexParallelism, List)",
            HANDOVER);
    public static final DeclaredMethod EXECUTING_GRAPH = EXECUTING.method("getExecutionGraph()", HANDOVER);
    public static final DeclaredMethod GRAPH_HANDLER = EXECUTING.method("getExecutionGraphHandler()", HANDOVER);
    public static final DeclaredMethod COORDINATOR_HANDLER =
            EXECUTING.method("getOperatorCoordinatorHandler()", HANDOVER);
    public static final DeclaredMethod FAILURES = EXECUTING.method("getFailures()", HANDOVER);

    // The rest of checkpoints.
    private static final Owners COORDINATOR = flink(RUNTIME + "checkpoint.CheckpointCoordinator");
    public static final DeclaredField COORDINATOR_LOCK = COORDINATOR.field("lock", REST);
    public static final DeclaredField COORDINATOR_CLOCK = COORDINATOR.field("clock", REST);
    public static final DeclaredMethod RESCHEDULE_TRIGGER = COORDINATOR.method("rescheduleTrigger(long, long)", REST);
    public static final DeclaredField METRIC_REGISTRY = ENTRYPOINT.field("metricRegistry", REST);
    public static final DeclaredMethod REQUEST_METRIC_SERVICES = flink(
                    RUNTIME + "resourcemanager.ResourceManagerGateway")
            .method("requestTaskManagerMetricQueryServiceAddresses(Duration)", REST);
    public static final DeclaredMethod QUERY_METRICS =
            flink(RUNTIME + "webmonitor.retriever.MetricQueryServiceGateway").method("queryMetrics(Duration)", REST);

    // The warm-up.
    private static final Owners DISPATCHER = flink(RUNTIME + "dispatcher.Dispatcher");
    private static final Owners LIBRARY_CACHE = flink(RUNTIME + "execution.librarycache.BlobLibraryCacheManager");
    public static final DeclaredField ADDRESS_OF_GATEWAY =
            rpc(RUNTIME + "rpc.pekko.PekkoInvocationHandler").field("rpcEndpoint", WARM_UP);
    public static final DeclaredField ACTOR_CELL =
            rpc("org.apache.pekko.actor.LocalActorRef").field("actorCell", WARM_UP);
    public static final DeclaredField ACTOR =
            rpc("org.apache.pekko.actor.ActorCell").field("_actor", WARM_UP);
    public static final DeclaredField ENDPOINT_OF_ACTOR =
            rpc(RUNTIME + "rpc.pekko.PekkoRpcActor").field("rpcEndpoint", WARM_UP);
    public static final DeclaredField BLOB_SERVER = DISPATCHER.field("blobServer", WARM_UP);
    public static final DeclaredField SHARED_SERVICES = DISPATCHER.field("jobManagerSharedServices", WARM_UP);
    public static final DeclaredField LIBRARIES = flink(
                    RUNTIME + "jobmaster.JobManagerSharedServices", RUNTIME + "taskexecutor.TaskExecutor")
            .field("libraryCacheManager", WARM_UP);
    public static final DeclaredField LIBRARY_BLOBS = LIBRARY_CACHE.field("blobService", WARM_UP);
    public static final DeclaredField LOADER_FACTORY = LIBRARY_CACHE.field("classLoaderFactory", WARM_UP);
    public static final DeclaredField LOADED_JOBS = LIBRARY_CACHE.field("cacheEntries", WARM_UP);
    public static final DeclaredMethod JAR_KEYS = SUBMITTED_GRAPH.method("getUserJarBlobKeys()", WARM_UP);
    public static final DeclaredMethod CLASS_PATH = SUBMITTED_GRAPH.method("getClasspaths()", WARM_UP);

    // The switch at a checkpoint.
    private static final Owners REGISTRY = flink(RUNTIME + "state.SharedStateRegistryImpl");
    public static final DeclaredMethod TRIGGER_CHECKPOINT =
            DISPATCHER_GATEWAY.method("triggerCheckpoint(JobID, Duration)", SWITCH);
    public static final DeclaredField TASK_ENVIRONMENT =
            flink(STREAMING + "operators.StreamingRuntimeContext").field("taskEnvironment", SWITCH);
    public static final DeclaredField TASK_EXECUTOR =
            flink(RUNTIME + "taskexecutor.TaskExecutor$TaskManagerActionsImpl").field("this$0", SWITCH);
    public static final DeclaredField CLUSTER_COMPONENT = ENTRYPOINT.field("clusterComponent", SWITCH);
    public static final DeclaredField RESOURCE_MANAGER_SERVICE = flink(
                    RUNTIME + "entrypoint.component.DispatcherResourceManagerComponent")
            .field("resourceManagerService", SWITCH);
    public static final DeclaredField LEADING_RESOURCE_MANAGER =
            flink(RUNTIME + "resourcemanager.ResourceManagerServiceImpl").field("leaderResourceManager", SWITCH);
    public static final DeclaredField SLOT_MANAGER =
            flink(RUNTIME + "resourcemanager.ResourceManager").field("slotManager", SWITCH);
    public static final DeclaredField TASK_MANAGER_TRACKER = flink(
                    RUNTIME + "resourcemanager.slotmanager.FineGrainedSlotManager")
            .field("taskManagerTracker", SWITCH);
    public static final DeclaredMethod REGISTERED_TASK_MANAGERS = flink(
                    RUNTIME + "resourcemanager.slotmanager.TaskManagerTracker")
            .method("getRegisteredTaskManagers()", SWITCH);
    public static final DeclaredField RPC_SERVER = ENDPOINT.field("rpcServer", SWITCH);
    public static final DeclaredField SHARED_DIRECTORY =
            flink(RUNTIME + "state.filesystem.FsCheckpointStorageAccess").field("sharedStateDirectory", SWITCH);
    public static final DeclaredField LOCAL_DIRECTORIES =
            flink(RUNTIME + "state.LocalSnapshotDirectoryProviderImpl").field("allocationBaseDirs", SWITCH);
    public static final DeclaredField UNCLAIMED =
            flink(RUNTIME + "checkpoint.CheckpointProperties").field("unclaimed", SWITCH);
    public static final DeclaredMethod REGISTER_RESTORED = flink(RUNTIME + "checkpoint.CompletedCheckpoint")
            .method(
                    "registerSharedStatesAfterRestored(SharedStateRegistry, RecoveryClaimMode)"
                            + " | registerSharedStatesAfterRestored(SharedStateRegistry, RestoreMode)",
                    SWITCH);
    public static final DeclaredField NO_CLAIM = flink().before("2.0", "org.apache.flink.core.execution.RestoreMode")
            .since("2.0", "org.apache.flink.core.execution.RecoveryClaimMode")
            .field("NO_CLAIM", SWITCH);

    /** Flink deletes no file of a checkpoint up to this number. */
    public static final DeclaredField SPARED_UP_TO = REGISTRY.field("highestNotClaimedCheckpointID", SWITCH);

    // What makes the restore after such a switch quick.
    private static final Owners ROCKSDB_BACKEND = rocksDb("RocksDBKeyedStateBackend");
    private static final Owners INCREMENTAL_SNAPSHOTS = rocksDb("snapshot.RocksIncrementalSnapshotStrategy");
    public static final DeclaredField JOB_MASTER_OF_LISTENER =
            flink(RUNTIME + "jobmaster.JobMaster$ResourceManagerLeaderListener").field("this$0", QUICK_RESTORE);
    public static final DeclaredField PLACING_SCHEDULER =
            flink(RUNTIME + "jobmaster.JobMaster").field("schedulerNG", QUICK_RESTORE);
    public static final DeclaredField SLOT_ALLOCATOR = ADAPTIVE_SCHEDULER.field("slotAllocator", QUICK_RESTORE);
    public static final DeclaredField TASKS_OF_SLOT = flink(
                    RUNTIME + "scheduler.adaptive.allocator.SlotSharingSlotAllocator$ExecutionSlotSharingGroup")
            .field("containedExecutionVertices", QUICK_RESTORE);
    public static final DeclaredField SNAPSHOT_STRATEGY =
            ROCKSDB_BACKEND.field("checkpointSnapshotStrategy", QUICK_RESTORE);
    public static final DeclaredField ROCKSDB_DIRECTORY = ROCKSDB_BACKEND.field("instanceBasePath", QUICK_RESTORE);
    public static final DeclaredField ROCKSDB = ROCKSDB_BACKEND.field("db", QUICK_RESTORE);
    public static final DeclaredField ROCKSDB_STATES = ROCKSDB_BACKEND.field("kvStateInformation", QUICK_RESTORE);
    public static final DeclaredField KEY_GROUP_BYTES = ROCKSDB_BACKEND.field("keyGroupPrefixBytes", QUICK_RESTORE);
    public static final DeclaredField ROCKSDB_GUARD = ROCKSDB_BACKEND.field("rocksDBResourceGuard", QUICK_RESTORE);
    public static final DeclaredField CANCEL_REGISTRY = ROCKSDB_BACKEND.field("cancelStreamRegistry", QUICK_RESTORE);
    public static final DeclaredField COLUMN_FAMILY =
            rocksDb("RocksDBKeyedStateBackend$RocksDbKvStateInfo").field("columnFamilyHandle", QUICK_RESTORE);
    public static final DeclaredField UPLOADED_FILES = INCREMENTAL_SNAPSHOTS.field("uploadedSstFiles", QUICK_RESTORE);
    public static final DeclaredField LAST_COMPLETED =
            INCREMENTAL_SNAPSHOTS.field("lastCompletedCheckpointId", QUICK_RESTORE);
    public static final DeclaredMethod RANGE_COMPACTION = library()
            .since("2.0", "org.apache.flink.state.rocksdb.RocksDBIncrementalCheckpointUtils")
            .method(
                    "createAsyncRangeCompactionTask(RocksDB, Collection, int, KeyGroupRange, ResourceGuard, CloseableRegistry)",
                    QUICK_RESTORE);

    private static Owners rocksDb(String name) {
        return library()
                .before("2.0", "org.apache.flink.contrib.streaming.state.".concat(name))
                .since("2.0", "org.apache.flink.state.rocksdb.".concat(name));
    }

    private FlinkMembers() {}
}
