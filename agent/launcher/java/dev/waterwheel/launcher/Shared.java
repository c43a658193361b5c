package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.submit.Jobs;
import dev.waterwheel.launcher.submit.Submitter;
import dev.waterwheel.launcher.tool.Answer;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.ClientUtils;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Starts a program in a shared Flink. As in Flink's own call to run a jar, main() can start one job and
 * cannot wait for it. Takes the same arguments as {@link Launcher}; without any, it only answers that it exists.
 */
public final class Shared {
    private Shared() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        if (args.length == 0) {
            Answer.give(env, Map.of("downloads", true));
            return;
        }
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        try (PackagedProgram program = UserCode.program(config, args[0], Arrays.copyOfRange(args, 1, args.length))) {
            ClientUtils.executeProgram(guarded(new Cluster(env), new StateGuard(config, args)), config, program, true, true);
        }
    }

    private static Submitter guarded(Cluster cluster, StateGuard guard) {
        return new Submitter(cluster) {
            @Override
            public CompletableFuture<JobClient> execute(Pipeline pipeline, Configuration given, ClassLoader classes) throws Exception {
                Configuration config = new Configuration(given);
                if (guard.applies() && !cluster.knows(Jobs.idOf(config))) { // the agent asks again when it missed an answer
                    guard.start(pipeline, config, classes);
                }
                return super.execute(pipeline, config, classes);
            }
        };
    }
}
