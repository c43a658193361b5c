package dev.waterwheel.launcher.submit;

import static dev.waterwheel.internals.FlinkMembers.REQUEST_STATUS;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.program.Environment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.program.ProgramInvocationException;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.PipelineOptionsInternal;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.runtime.client.JobCancellationException;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.messages.FlinkJobNotFoundException;
import org.apache.flink.runtime.operators.coordination.CoordinationRequestGateway;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.ExceptionUtils;

/**
 * Hands in the program's jobs. The first one is the run's job: it has the id and the snapshot that the agent named. Each
 * later one starts without state, under an id that follows from the first.
 */
public final class Jobs extends Submitter {
    /** Has the claims of the first job as soon as it waits for them. */
    final CompletableFuture<ClaimsOpen> open = new CompletableFuture<>();

    final CompletableFuture<Void> granted = new CompletableFuture<>();

    private final JobID run;
    private final boolean again;
    private final CompletableFuture<JobID> first;
    private final Runnable begun;
    private final List<JobID> ids = new CopyOnWriteArrayList<>();
    private Thread environment;

    /** With again the first job must be there. Each job that began calls begun. */
    Jobs(Cluster cluster, JobID run, boolean again, StateGuard guard, CompletableFuture<JobID> first, Runnable begun) {
        super(cluster, guard, first::completeExceptionally);
        this.run = run;
        this.again = again;
        this.first = first;
        this.begun = begun;
    }

    List<JobID> ids() {
        return ids;
    }

    /** This main() has its own thread, so it waits and runs only once. After a refusal the agent ends the JobManager. */
    @Override
    void awaitGrant(ClaimsOpen claims) {
        open.complete(claims);
        granted.join();
    }

    /** Waits for the end of all jobs. Fails as the first one failed; one that was canceled counts as done. */
    void await(ClassLoader classes) throws Exception {
        for (JobID id : ids) {
            try {
                client(id, classes).getJobExecutionResult().get();
            } catch (ExecutionException e) {
                if (ExceptionUtils.findThrowable(e, JobCancellationException.class)
                        .isEmpty()) {
                    throw new ProgramInvocationException("A job of the program failed", e.getCause());
                }
            }
        }
    }

    /** Whether the JobManager has lost its lease since it took the jobs. They have not ended: the next leader continues them. */
    boolean areSuspended() {
        return ids.stream().anyMatch(id -> isSuspended(Cluster.ask(cluster.gateway, REQUEST_STATUS, id)));
    }

    /** Takes what the dispatcher says of a job. One that has lost its lease soon stops answering. */
    public static boolean isSuspended(CompletableFuture<JobStatus> status) {
        return status.handle((known, failure) -> failure == null
                        ? known == JobStatus.SUSPENDED
                        : ExceptionUtils.findThrowable(failure, FlinkJobNotFoundException.class)
                                .isEmpty())
                .join();
    }

    /** Ends what still runs, and with it the care for the program's threads. */
    void close(boolean failed) {
        if (failed) {
            ids.forEach(cluster::cancel);
        }
        synchronized (this) {
            if (environment != null) {
                environment.interrupt();
            }
        }
    }

    /** Returns when the JobManager has accepted the job, as Flink's own executor does. */
    @Override
    public synchronized CompletableFuture<JobClient> execute(
            Pipeline pipeline, Configuration given, ClassLoader classes) throws Exception {
        if (environment == null) {
            environment = Environment.keep();
        }
        Configuration config = new Configuration(given);
        JobID id = run;
        if (!ids.isEmpty()) {
            id = new JobID(run.getLowerPart() + ids.size(), run.getUpperPart());
            SavepointRestoreSettings.toConfiguration(SavepointRestoreSettings.none(), config);
            if (pipeline instanceof StreamGraph) {
                ((StreamGraph) pipeline).getJobConfiguration().setString(JobIds.LATER, "true");
            }
        }
        config.set(PipelineOptionsInternal.PIPELINE_FIXED_JOB_ID, id.toHexString());
        if (again && ids.isEmpty() && !cluster.knows(id)) {
            throw new IllegalStateException(
                    "The first job of the program has ended, and this JobManager was restarted since");
        }
        super.execute(pipeline, config, classes).get();
        ids.add(id);
        begun.run();
        first.complete(id);
        return CompletableFuture.completedFuture(client(id, classes));
    }

    /**
     * A client of Flink that does not tell the program that its job finished when the agent stopped it with a savepoint. The
     * work is not complete then: it goes on in the next run, and what stands behind execute() runs there.
     */
    private JobClient client(JobID id, ClassLoader classes) {
        JobClient client = cluster.client(id, classes);
        boolean[] byProgram = new boolean[1];
        return (JobClient) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {JobClient.class, CoordinationRequestGateway.class},
                (proxy, method, args) -> {
                    if (method.getName().equals("stopWithSavepoint")) {
                        Fence.expectStop(id, false);
                    }
                    Object answer;
                    try {
                        answer = method.invoke(client, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                    switch (method.getName()) {
                        case "stopWithSavepoint":
                            byProgram[0] = true;
                            return answer;
                        case "getJobExecutionResult":
                            return byProgram[0] ? answer : unlessStopped(id, (CompletableFuture<?>) answer);
                        case "getJobStatus":
                            return byProgram[0]
                                    ? answer
                                    : ((CompletableFuture<?>) answer)
                                            .thenCompose(status -> status == JobStatus.FINISHED
                                                    ? unlessStopped(id, CompletableFuture.completedFuture(status))
                                                    : CompletableFuture.completedFuture(status));
                        default:
                            return answer;
                    }
                });
    }

    private <T> CompletableFuture<T> unlessStopped(JobID id, CompletableFuture<T> answer) {
        return answer.thenCompose(value -> cluster.stopped(id)
                .thenCompose(
                        stopped -> stopped ? new CompletableFuture<>() : CompletableFuture.completedFuture(value)));
    }
}
