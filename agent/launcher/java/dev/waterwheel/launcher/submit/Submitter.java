package dev.waterwheel.launcher.submit;

import static dev.waterwheel.internals.FlinkMembers.CHAIN_HEADS;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.Sources;
import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.connectors.iceberg.IcebergCommitters;
import dev.waterwheel.launcher.connectors.kafka.KafkaSinks;
import dev.waterwheel.launcher.connectors.kafka.RecordWatch;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.guard.KeyGroups;
import dev.waterwheel.launcher.state.OptionsFile;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.stop.FormatGuard;
import dev.waterwheel.launcher.warmup.FirstCheckpoints;
import dev.waterwheel.launcher.warmup.UploadedJars;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.PipelineExecutor;
import org.apache.flink.core.execution.PipelineExecutorFactory;
import org.apache.flink.core.execution.PipelineExecutorServiceLoader;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** Stands between a program and the JobManager's executor: each job passes through {@link #execute}. */
public class Submitter implements PipelineExecutorServiceLoader, PipelineExecutorFactory {
    public final Cluster cluster;

    /** Null: no jars were uploaded ahead. */
    UploadedJars uploaded;

    public Submitter(Cluster cluster) {
        this.cluster = cluster;
    }

    public CompletableFuture<JobClient> execute(Pipeline pipeline, Configuration config, ClassLoader classes) throws Exception {
        KeyGroups.choose(pipeline, config, classes);
        if (pipeline instanceof StreamGraph && !Jobs.isLater(((StreamGraph) pipeline).getJobConfiguration())) {
            StateOptions options = StateOptions.of((StreamGraph) pipeline, config);
            FormatGuard.admit(options, config, classes);
            OptionsFile.writeSoon(cluster.checkpoints, options);
        }
        FenceSetup.attach(pipeline, config, cluster.checkpoints, classes);
        boolean checkpointsEarly = FirstCheckpoints.areWanted(pipeline, config);
        Outline.attach(pipeline);
        Sources.expect(pipeline, config, cluster.checkpoints, classes);
        ProgramFit.noteStart(Jobs.idOf(config), classes);
        if (pipeline instanceof StreamGraph) {
            RecordWatch.attach((StreamGraph) pipeline, config, classes);
        }
        if (Fit.has(Feature.COMMIT_CHECK)) {
            KafkaSinks.wrap(pipeline, config, cluster.checkpoints);
            IcebergCommitters.wrap(pipeline, config, classes);
        }
        forgetChainHeads(pipeline);
        CompletableFuture<JobClient> accepted = uploaded != null && uploaded.areThoseOf(config)
                ? uploaded.submit(cluster, pipeline, config, classes)
                : cluster.loader.getExecutorFactory(config).getExecutor(config).execute(pipeline, config, classes);
        uploaded = null;
        if (checkpointsEarly) {
            long interval = ((StreamGraph) pipeline).getCheckpointConfig().getCheckpointInterval();
            accepted.thenAccept(job -> FirstCheckpoints.start(cluster, job.getJobID(), interval));
        }
        return accepted;
    }

    /**
     * Asking for the ids or chains of operators fills a cache in the graph with the program's own objects. Flink 2 saves
     * that cache with the graph, and the next JobManager, which reads it without the job's jars, would end at each start.
     * So nothing may look at the graph after this.
     */
    private static void forgetChainHeads(Pipeline pipeline) {
        if (Fit.has(Feature.TAKEOVER) && CHAIN_HEADS.isExpectedIn(pipeline)) {
            CHAIN_HEADS.<Map<?, ?>>get(pipeline).clear();
        }
    }

    @Override
    public PipelineExecutorFactory getExecutorFactory(Configuration config) {
        return this;
    }

    @Override
    public Stream<String> getExecutorNames() {
        return cluster.loader.getExecutorNames();
    }

    @Override
    public String getName() {
        return getExecutorNames().findFirst().orElseThrow();
    }

    @Override
    public boolean isCompatibleWith(Configuration config) {
        return true;
    }

    @Override
    public PipelineExecutor getExecutor(Configuration config) {
        return this::execute;
    }
}
