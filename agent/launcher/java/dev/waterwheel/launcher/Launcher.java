package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.submit.Program;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Starts the program of a run. The agent names this class where it hands in the job by Flink's call to run a jar, and gives
 * the program's entry class (empty: the jar's own) and its arguments as arguments.
 *
 * <p>Flink ends that call's environment when main() returns. So the program's main() gets a thread and a class loader of its
 * own, see {@link Program}, and this main() returns as soon as the program's first job was accepted. A program that fails
 * before that fails the call.
 */
public final class Launcher {
    private Launcher() {}

    public static void main(String[] args) throws Exception {
        launch(args, false);
    }

    static void launch(String[] args, boolean again) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Cluster cluster = new Cluster(env);
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        JobID first = Program.start(cluster, config, args, again).firstJob(config);
        cluster.submitted.add(first);
    }
}
