package dev.waterwheel.oracle;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecutionVertex;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobmaster.JobResult;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.graph.StreamGraph;

/** A real Flink in this process, on loopback. */
final class Flink implements AutoCloseable {
    private static final long MINUTES = 10;

    private final MiniCluster cluster;

    Flink() throws Exception {
        Configuration config = new Configuration();
        config.setString("rest.bind-address", "127.0.0.1");
        config.setString("taskmanager.memory.network.min", "256mb");
        config.setString("taskmanager.memory.network.max", "256mb");
        config.setString("taskmanager.memory.managed.size", "1gb");
        config.setString("heartbeat.timeout", "10 min"); // other tests can keep the machine busy
        cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(config)
                .withRandomPorts()
                .setCommonBindAddress("127.0.0.1")
                .build());
        cluster.start();
    }

    /** Runs a job through the first half of its input, and returns the savepoint of its stop. */
    String runUntilTheEdit(StreamGraph graph, Path savepoints) throws Exception {
        InputSource.edited = false;
        InputSource.WAITING.set(0);
        JobID job = submit(graph);
        CompletableFuture<JobResult> end = cluster.requestJobResult(job);
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES);
        while (InputSource.WAITING.get() < graph.getSourceIDs().size() || !allTasksRun(job)) {
            try {
                end.get(100, TimeUnit.MILLISECONDS)
                        .toJobExecutionResult(getClass().getClassLoader());
                throw new IllegalStateException("The job has ended before the edit");
            } catch (TimeoutException e) {
                if (System.nanoTime() > deadline) {
                    throw e;
                }
            }
        }
        return cluster.stopWithSavepoint(job, savepoints.toUri().toString(), false, SavepointFormatType.CANONICAL)
                .get(MINUTES, TimeUnit.MINUTES);
    }

    void runToTheEnd(StreamGraph graph) throws Exception {
        InputSource.edited = true;
        cluster.requestJobResult(submit(graph))
                .get(MINUTES, TimeUnit.MINUTES)
                .toJobExecutionResult(getClass().getClassLoader());
    }

    private boolean allTasksRun(JobID job) throws Exception {
        for (AccessExecutionVertex task : cluster.getExecutionGraph(job).get().getAllExecutionVertices()) {
            if (task.getExecutionState() != ExecutionState.RUNNING) {
                return false;
            }
        }
        return true;
    }

    private JobID submit(StreamGraph graph) throws Exception {
        JobGraph job = graph.getJobGraph(getClass().getClassLoader(), new JobID());
        return cluster.submitJob(job).get(MINUTES, TimeUnit.MINUTES).getJobID();
    }

    @Override
    public void close() throws Exception {
        cluster.close();
    }
}
