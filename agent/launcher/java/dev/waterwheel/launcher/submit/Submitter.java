package dev.waterwheel.launcher.submit;

import static dev.waterwheel.internals.FlinkMembers.CHAIN_HEADS;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.connectors.ClaimedTwice;
import dev.waterwheel.launcher.connectors.Uncorrected;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.guard.StateRefused;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.state.DamagedSnapshot;
import dev.waterwheel.launcher.stop.OtherFormat;
import dev.waterwheel.launcher.warmup.FirstCheckpoints;
import dev.waterwheel.launcher.warmup.UploadedJars;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.ClientUtils;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.PipelineExecutor;
import org.apache.flink.core.execution.PipelineExecutorFactory;
import org.apache.flink.core.execution.PipelineExecutorServiceLoader;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** Stands between a program and the JobManager's executor. It is the only way on which a program's job reaches Flink. */
public class Submitter implements PipelineExecutorServiceLoader, PipelineExecutorFactory {
    final Cluster cluster;

    /** Null: no jars were uploaded ahead. */
    UploadedJars uploaded;

    /** Null for a try. It has no state, no checkpoints and no sink of the user's, so no step applies to it. */
    private final StateGuard guard;

    /** The agent gets a refusal as it is, whatever main() or Python makes of the exception. */
    private final Consumer<Exception> refused;

    Submitter(Cluster cluster, StateGuard guard, Consumer<Exception> refused) {
        this.cluster = cluster;
        this.guard = guard;
        this.refused = refused;
    }

    /** Runs main() as Flink's own call to run a jar does: it can start one job, and cannot wait for it. */
    public static void startOneJob(String[] command, boolean isTry) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        AtomicReference<Exception> refusal = new AtomicReference<>();
        Submitter submitter =
                new Submitter(new Cluster(env), isTry ? null : new StateGuard(config, command), refusal::set);
        try (PackagedProgram program = UserCode.open(config, command)) {
            ClientUtils.executeProgram(submitter, config, program, true, true);
        } catch (Exception e) {
            refusal.compareAndSet(null, e);
        }
        if (refusal.get() != null) {
            throw refusal.get();
        }
    }

    /**
     * The JobManager can have the job already: the agent asks again when it missed an answer, and a takeover brings a job back with
     * all that its steps have done. The program is then attached to that job.
     */
    CompletableFuture<JobClient> execute(Pipeline pipeline, Configuration given, ClassLoader classes) throws Exception {
        Configuration config = new Configuration(given);
        JobID id = JobIds.idOf(config);
        JobIds.name(pipeline, id);
        if (cluster.knows(id)) {
            cluster.submitted.add(id);
            return CompletableFuture.completedFuture(cluster.client(id, classes));
        }
        try {
            boolean checkpointsEarly = guard != null && passSteps(pipeline, config, classes);
            CompletableFuture<JobClient> accepted = submit(pipeline, config, classes);
            if (checkpointsEarly) {
                long interval = ((StreamGraph) pipeline).getCheckpointConfig().getCheckpointInterval();
                accepted.thenAccept(job -> FirstCheckpoints.start(cluster, id, interval));
            }
            return accepted;
        } catch (StateRefused
                | DamagedSnapshot
                | OtherFormat
                | SeekRefused
                | ClaimsOpen
                | ClaimedTwice
                | Uncorrected e) {
            refused.accept(e);
            throw e;
        }
    }

    /** The agent waits for the end of this main(), so it has to run the program again after the grant. */
    void awaitGrant(ClaimsOpen claims) throws ClaimsOpen {
        throw claims;
    }

    /** Returns whether the job is to take its first checkpoints early. */
    private boolean passSteps(Pipeline pipeline, Configuration config, ClassLoader classes) throws IOException {
        ProgramFit.noteStart(JobIds.idOf(config), classes);
        if (!(pipeline instanceof StreamGraph)) {
            Step.passNone(config);
            return false;
        }
        Passage job = new Passage((StreamGraph) pipeline, config, classes, guard, cluster.checkpoints);
        job.submitter = this;
        Step.passAll(job);
        forgetChainHeads(pipeline);
        return job.checkpointsEarly;
    }

    private CompletableFuture<JobClient> submit(Pipeline pipeline, Configuration config, ClassLoader classes)
            throws Exception {
        UploadedJars ahead = uploaded;
        uploaded = null;
        return ahead != null && ahead.areThoseOf(config)
                ? ahead.submit(cluster, pipeline, config, classes)
                : cluster.loader.getExecutorFactory(config).getExecutor(config).execute(pipeline, config, classes);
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
