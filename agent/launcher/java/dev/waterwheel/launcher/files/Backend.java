package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.LOCAL_DIRECTORIES;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.cluster.Proxies;
import java.io.File;
import java.io.IOException;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.IllegalConfigurationException;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.execution.Environment;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.runtime.state.StateBackendFactory;
import org.apache.flink.runtime.state.StateBackendLoader;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.DynamicCodeLoadingException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Flink's RocksDB, which writes to {@link OwnFiles} and starts with a {@link Restore}. Its snapshots have Flink's own format. */
public final class Backend implements StateBackendFactory<StateBackend> {
    /** The agent's option for a start: "off", "borrow", or none. */
    public static final String OPTION = "waterwheel.files";

    /** Of the run's checkpoints. Only the configuration of a job with this backend has it. */
    private static final String DIRECTORY = "waterwheel.files.checkpoints";

    private static final String ROCKSDB = "rocksdb";
    private static final Logger LOG = LoggerFactory.getLogger(Backend.class);

    /**
     * Why a job cannot have this backend, as flink.SwitchObstacle; empty: it can. The configuration includes the job's own, and
     * the directory is that of the run's checkpoints.
     */
    public static String obstacleTo(StreamGraph graph, Configuration config, String directory) throws IOException {
        if (config.getString(OPTION, "").equals("off")) {
            return "SwitchedOff";
        }
        if (graph.getStateBackend() != null
                || !ROCKSDB.equalsIgnoreCase(config.get(StateBackendOptions.STATE_BACKEND))) {
            return "OtherBackend";
        }
        if (!config.get(CheckpointingOptions.INCREMENTAL_CHECKPOINTS)) {
            return "NotIncremental";
        }
        Path path = new Path(directory);
        boolean hasEntropy = !EntropyInjector.removeEntropyMarkerIfPresent(path.getFileSystem(), path)
                .equals(path);
        if (hasEntropy || !directory.equals(config.get(CheckpointingOptions.CHECKPOINTS_DIRECTORY))) {
            return "OtherStorage";
        }
        return Fit.has(Feature.SWITCH) ? "" : "FlinkBuild";
    }

    /** Gives this backend to a job that has no obstacle to it. */
    public static void attach(Configuration job, Configuration given, String directory) {
        job.set(StateBackendOptions.STATE_BACKEND, Backend.class.getName());
        job.setString(DIRECTORY, directory);
        job.setString(OPTION, given.getString(OPTION, ""));
    }

    /** Null: the job with this configuration has another backend. */
    static OwnFiles filesOf(Configuration job) {
        String directory = job.getString(DIRECTORY, "");
        return directory.isEmpty() ? null : new OwnFiles(directory);
    }

    @Override
    public StateBackend createFromConfig(ReadableConfig given, ClassLoader classes) throws IOException {
        try {
            // A job may bring this jar along. Only the classes of the process have its FileCache.
            ClassLoader process = StateBackend.class.getClassLoader();
            if (Classes.named(Backend.class.getName(), process) != Backend.class) {
                return ((StateBackendFactory<?>) Classes.instantiate(Backend.class.getName(), process))
                        .createFromConfig(given, classes);
            }
            Configuration config = new Configuration((Configuration) given);
            config.set(StateBackendOptions.STATE_BACKEND, ROCKSDB);
            boolean compacts = Boolean.parseBoolean(config.getString(LateCompaction.OPTION, "false"));
            config.setString(LateCompaction.OPTION, "false");
            return around(
                    StateBackendLoader.loadStateBackendFromConfig(config, classes, null), filesOf(config), compacts);
        } catch (ReflectiveOperationException | DynamicCodeLoadingException e) {
            throw new IllegalConfigurationException("RocksDB cannot be loaded", e);
        }
    }

    private static StateBackend around(StateBackend rocksDb, OwnFiles files, boolean compacts) {
        return Proxies.wrap(StateBackend.class, rocksDb, (method, args, flink) -> {
            if (!method.getName().equals("createKeyedStateBackend")) {
                return flink.call();
            }
            StateBackend.KeyedStateBackendParameters<?> parameters =
                    (StateBackend.KeyedStateBackendParameters<?>) args[0];
            keepLogsInDatabases();
            FileCache cache = prepare(parameters.getEnv(), files);
            if (cache != null) {
                LocalCheckpoints.declineInRescale(parameters.getStateHandles(), parameters.getKeyGroupRange());
            }
            boolean isOwn = cache != null && files.canBorrow(parameters.getStateHandles());
            Object backend = isOwn ? Restore.create(rocksDb, parameters, cache) : flink.call();
            if (compacts && !parameters.getStateHandles().isEmpty()) {
                LateCompaction.start(backend, parameters.getKeyGroupRange());
            }
            return backend;
        });
    }

    /**
     * With this property, Flink has RocksDB log beside the TaskManager, into a file named by the whole path of the database. For the
     * temporary databases of a rescale that name can be too long, and the restore fails. Logging and web UI have read it by now.
     */
    private static void keepLogsInDatabases() {
        System.clearProperty("log.file");
    }

    /** Null: this Flink differs. No run can borrow from a task whose files stay in Flink's own directory. */
    private static FileCache prepare(Environment task, OwnFiles files) {
        try {
            files.redirect(task.getCheckpointStorageAccess());
            FileCache cache = CacheEndpoint.startIn(task);
            task.getTaskStateManager()
                    .createLocalRecoveryConfig()
                    .getLocalStateDirectoryProvider()
                    .map(LOCAL_DIRECTORIES::get)
                    .ifPresent(directories -> cache.local.noteAllocations((File[]) directories));
            return cache;
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("This task copies its state at each start", e);
            return null;
        }
    }
}
