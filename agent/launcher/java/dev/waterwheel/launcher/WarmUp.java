package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.warmup.AddedTaskManagers;
import dev.waterwheel.launcher.warmup.Preparation;
import dev.waterwheel.launcher.warmup.TaskManagerWarmUp;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.functions.NullByteKeySelector;
import org.apache.flink.client.deployment.application.executors.EmbeddedExecutor;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.DeploymentOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.PipelineOptionsInternal;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what it can of a run's start while the old run still works: see {@link Preparation}. Then a small job takes that to the
 * TaskManagers, and takes a checkpoint. Takes the same arguments as {@link Launcher}; without any, only a small job runs,
 * in the slots that a rescale has added.
 */
public final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    private static final String NAME = "Waterwheel warm-up";

    /** The id of the job that follows. */
    private static final String FOR_JOB = "waterwheel.warm-up.job";

    /** How many slots the run has. The small job takes them all, to reach each TaskManager. */
    private static final String SLOTS = "waterwheel.warm-up.slots";

    private static final Duration PLAIN_LIMIT = Duration.ofSeconds(10);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private WarmUp() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Cluster cluster = new Cluster(env);
        TaskManagerWarmUp forRescale = AddedTaskManagers.warmUp();
        if (args.length == 0 && forRescale != null) {
            runSmallJob(cluster, JobIds.idOf((Configuration) env.getConfiguration()), env.getParallelism(), forRescale);
            return;
        }
        if (args.length == 0) {
            env.getCheckpointConfig().disableCheckpointing(); // the job would wait for its last one
            addKeyedSum(env.fromSequence(1, env.getParallelism()));
            awaitEnd(cluster, env.executeAsync(NAME).getJobID(), PLAIN_LIMIT);
            return;
        }
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        JobID job = JobID.fromHexString(config.getString(FOR_JOB, ""));
        int slots = Integer.parseInt(config.getString(SLOTS, "1"));
        config.removeKey(FOR_JOB);
        config.removeKey(SLOTS);
        runSmallJob(cluster, JobIds.idOf(config), slots, Preparation.prepare(cluster, config, job, args));
        System.gc(); // else the classes of the check can cause a full collection, in the middle of the start
    }

    private static void runSmallJob(Cluster cluster, JobID id, int slots, TaskManagerWarmUp task) throws Exception {
        String directory = smallJobDirectory(cluster.checkpoints);
        if (cluster.knows(id)) { // the agent asks again when it missed an answer
            cluster.submitted.add(id);
        } else {
            Configuration config = smallJobConfig(id, directory, task.code.stateBackend);
            StreamExecutionEnvironment env =
                    new StreamExecutionEnvironment(cluster.loader, config, WarmUp.class.getClassLoader());
            env.setParallelism(slots);
            addKeyedSum(env.fromSequence(1, slots).map(task, Types.LONG));
            StreamGraph graph = env.getStreamGraph();
            graph.setJobName(NAME);
            JobIds.name(graph, id);
            env.executeAsync(graph);
        }
        try {
            awaitEnd(cluster, id, LIMIT);
        } finally {
            deleteCheckpoints(directory);
        }
    }

    /** Apart from the run's checkpoints, so that no search for a snapshot finds those of the small job. Null: there is no storage. */
    private static String smallJobDirectory(String checkpoints) {
        return checkpoints == null ? null : new Path(new Path(checkpoints).getParent(), "warm-up").toString();
    }

    /** None of the user's options for jobs, which can name listeners and classes. Those of the processes apply anyway. */
    private static Configuration smallJobConfig(JobID id, String directory, String stateBackend) {
        Configuration config = new Configuration()
                .set(DeploymentOptions.TARGET, EmbeddedExecutor.NAME)
                .set(PipelineOptionsInternal.PIPELINE_FIXED_JOB_ID, id.toHexString())
                .set(RestartStrategyOptions.RESTART_STRATEGY, "none")
                .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, Duration.ofMillis(200));
        if (directory != null) {
            config.set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, directory);
        }
        if (stateBackend.equalsIgnoreCase("rocksdb")) { // which the program may have chosen
            config.set(StateBackendOptions.STATE_BACKEND, stateBackend);
            // The first file that a TaskManager writes loads the storage's client. That would delay the first checkpoint.
            config.set(CheckpointingOptions.FS_SMALL_FILE_THRESHOLD, MemorySize.ZERO);
        }
        return config;
    }

    /** The key loads the state backend. */
    private static void addKeyedSum(DataStream<Long> numbers) {
        numbers.getExecutionConfig().enableAutoGeneratedUIDs(); // the job's configuration may turn them off
        numbers.keyBy(new NullByteKeySelector<>(), Types.BYTE).sum(0).sinkTo(new DiscardingSink<>());
    }

    private static void awaitEnd(Cluster cluster, JobID job, Duration limit) throws Exception {
        try {
            cluster.awaitEnd(job).get(limit.toSeconds(), TimeUnit.SECONDS);
        } catch (Exception e) {
            cluster.cancel(job); // it would keep slots from the program's job
            throw e;
        }
    }

    private static void deleteCheckpoints(String directory) {
        try {
            if (directory != null) {
                Path path = new Path(directory);
                Storage.delete(EntropyInjector.removeEntropyMarkerIfPresent(path.getFileSystem(), path));
            }
        } catch (IOException e) {
            LOG.info("{} is deleted only with the run's directory: {}", directory, e.getMessage());
        }
    }
}
