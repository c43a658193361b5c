package dev.waterwheel.launcher.departure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.internals.Fields;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecution;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.apache.flink.runtime.executiongraph.AccessExecutionVertex;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.runtime.rpc.RpcService;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The calls of a handover, in a real Flink whose job would not survive a failure. */
@Timeout(600)
class EndpointsTest {
    private final Configuration config = Configuration.fromMap(Map.of(
            "jobmanager.scheduler", "adaptive",
            "parallelism.default", "1",
            "execution.checkpointing.interval", "1 d",
            "execution.checkpointing.min-pause", "1 d",
            "restart-strategy.type", "none",
            "rest.bind-address", "localhost",
            "rest.bind-port", "0"));

    @Test
    void tasksRestartFromAFreshCheckpoint() throws Exception {
        try (MiniCluster flink = new MiniCluster(
                new MiniClusterConfiguration.Builder().setConfiguration(config).build())) {
            flink.start();
            Endpoints endpoints =
                    new Endpoints((RpcService) Fields.byName(flink, field -> field.getType() == RpcService.class)
                            .get("commonRpcService"));
            assertFalse(endpoints.hasJobs());

            JobID job = submit(flink);
            Set<String> leaving = Set.of(awaitAttempt(flink, job, 0)
                    .getAssignedResourceLocation()
                    .getResourceID()
                    .toString());
            assertTrue(endpoints.leads());
            assertTrue(endpoints.hasSlotsWithout(Set.of()));
            assertFalse(endpoints.hasSlotsWithout(leaving));

            endpoints.checkpoint(Duration.ofMinutes(1)).get();
            endpoints.restartTasks(leaving, Duration.ZERO).get();
            awaitAttempt(flink, job, 1);
            assertEquals(
                    1,
                    flink.getExecutionGraph(job)
                            .get()
                            .getCheckpointStatsSnapshot()
                            .getCounts()
                            .getNumberOfRestoredCheckpoints());
        }
    }

    private JobID submit(MiniCluster flink) throws Exception {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config);
        env.fromSource(
                        new DataGeneratorSource<>(n -> n, Long.MAX_VALUE, RateLimiterStrategy.perSecond(5), Types.LONG),
                        WatermarkStrategy.noWatermarks(),
                        "numbers")
                .sinkTo(new DiscardingSink<>());
        return flink.submitJob(env.getStreamGraph().getJobGraph()).get().getJobID();
    }

    private static AccessExecution awaitAttempt(MiniCluster flink, JobID job, int number) throws Exception {
        while (true) {
            AccessExecutionGraph graph = flink.getExecutionGraph(job).get();
            assertFalse(graph.getState().isTerminalState());
            for (AccessExecutionVertex task : graph.getAllExecutionVertices()) {
                AccessExecution attempt = task.getCurrentExecutionAttempt();
                if (attempt.getAttemptNumber() == number && attempt.getState() == ExecutionState.RUNNING) {
                    return attempt;
                }
            }
            Thread.sleep(50);
        }
    }
}
