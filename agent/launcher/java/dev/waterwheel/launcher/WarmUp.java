package dev.waterwheel.launcher;

import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.functions.NullByteKeySelector;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/**
 * Runs a small job in a new run's processes while the old run still works. What Flink needs to start any job is loaded and
 * compiled by then, and the outage is shorter.
 */
public final class WarmUp {
    private static final int LIMIT_S = 10;

    private WarmUp() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Cluster cluster = new Cluster(env);
        env.getCheckpointConfig().disableCheckpointing(); // the job would wait for its last one
        // The key loads the state backend. TaskManagers have only Flink's own classes.
        env.fromSequence(1, env.getParallelism()).keyBy(new NullByteKeySelector<>(), Types.BYTE).sum(0).sinkTo(new DiscardingSink<>());
        JobID job = env.executeAsync("Waterwheel warm-up").getJobID();
        try {
            cluster.client(job, WarmUp.class.getClassLoader()).getJobExecutionResult().get(LIMIT_S, TimeUnit.SECONDS);
        } catch (Exception e) {
            cluster.cancel(job); // it would keep slots from the program's job
            throw e;
        }
    }
}
