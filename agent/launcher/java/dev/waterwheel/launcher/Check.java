package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.connectors.kafka.Seek;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.guard.KeyGroups;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.program.Exit;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.stop.CompareOptions;
import dev.waterwheel.launcher.storage.TrialWrite;
import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.warmup.Preparation;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.PackagedProgramUtils;
import org.apache.flink.client.program.ProgramInvocationException;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/**
 * Tries the state storage, then runs the program's main() up to its first execute() and starts nothing. Flink's call for a
 * plan then answers with that of the program. Takes the same arguments as {@link Launcher}.
 */
public final class Check {
    /** Is "true" in the configuration of a program that is being checked. */
    static final String OPTION = "waterwheel.check";

    private Check() {}

    public static void main(String[] args) throws Exception {
        check(args, null);
    }

    /** With a snapshot, the name of the job in the plan is what of its state the program cannot take, see {@code Comparison}. */
    static void check(String[] args, String snapshot) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        int parallelism = env.getParallelism();
        TrialWrite.run(config);
        config.setString(OPTION, "true");
        // Stays open: Flink makes the plan from its classes when this main() has ended.
        PackagedProgram program = UserCode.program(config, args[0], Arrays.copyOfRange(args, 1, args.length));
        List<String> featuresOff = ProgramFit.check(config, program.getUserCodeClassLoader());
        Pipeline[] pipeline = new Pipeline[1];
        Exit.guard(() -> pipeline[0] = PackagedProgramUtils.getPipelineFromProgram(program, config, parallelism, true));
        if (pipeline[0] == null) {
            throw new ProgramInvocationException(
                    "The program contains no execute() calls: it called System.exit(0) before.");
        }
        if (pipeline[0] instanceof StreamGraph) {
            StreamGraph graph = (StreamGraph) pipeline[0];
            StateGuard guard = new StateGuard(config, args);
            if (snapshot != null && guard.applies()) {
                graph.setJobName(
                        Answer.JSON.writeValueAsString(guard.check(snapshot, graph, program.getUserCodeClassLoader())));
            } else if (snapshot != null) {
                graph.setJobName(KeyGroups.withMismatch(graph, snapshot, program.getUserCodeClassLoader()));
            }
            Seek seek = new Seek(config);
            if (seek.isShown || !seek.to.isEmpty() && snapshot != null) {
                List<String> lines = seek.check(graph, snapshot, guard.savedIds, program.getUserCodeClassLoader());
                graph.setJobName(
                        seek.isShown
                                ? Answer.JSON.writeValueAsString(Map.of("statements", lines))
                                : graph.getJobName());
            }
            boolean nameIsAnswer = snapshot != null || !guard.applies();
            if (nameIsAnswer) {
                graph.setJobName(ProgramFit.withReport(graph.getJobName(), featuresOff));
            }
            String directory = env.getConfiguration().get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
            FenceSetup.noteChecked(graph, directory);
            CompareOptions.noteChecked(directory, StateOptions.of(graph, config));
            FetchAhead.noteChecked(graph, config, directory, guard.savedIds);
            Preparation.noteChecked(graph);
            compileOperators(graph, program.getUserCodeClassLoader());
            env.executeAsync(graph);
        }
        Answer.give(env, Map.of("runs", true)); // of the old DataSet API
    }

    /**
     * With checkpoints, Flink compiles the generated operators of SQL for the plan, and sees only the launcher's classes then.
     * An operator keeps what is compiled here, where the program's functions are found.
     */
    private static void compileOperators(StreamGraph graph, ClassLoader classes) {
        if (!graph.getCheckpointConfig().isCheckpointingEnabled()) {
            return;
        }
        for (StreamNode node : graph.getStreamNodes()) {
            if (node.getOperatorFactory() != null) {
                node.getOperatorFactory().getStreamOperatorClass(classes);
            }
        }
    }
}
