package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.submit.Jobs;
import dev.waterwheel.launcher.submit.Submitter;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.ClientUtils;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Starts the job of a try, without what a run's own job gets: no fence, no checkpoints, no guard of state. Takes the same arguments
 * as {@link Launcher}.
 */
public final class Try {
    private Try() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        JobID id = Jobs.idOf(config);
        Submitter plain = new Submitter(new Cluster(env)) {
            @Override
            public CompletableFuture<JobClient> execute(Pipeline pipeline, Configuration ofJob, ClassLoader classes)
                    throws Exception {
                Jobs.name(pipeline, id);
                return cluster.loader
                        .getExecutorFactory(ofJob)
                        .getExecutor(ofJob)
                        .execute(pipeline, ofJob, classes);
            }
        };
        try (PackagedProgram program = UserCode.program(config, args[0], Arrays.copyOfRange(args, 1, args.length))) {
            ClientUtils.executeProgram(plain, config, program, true, true);
        }
    }
}
