package dev.waterwheel.launcher.submit;

import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.storage.TrialWrite;
import dev.waterwheel.launcher.tool.Answer;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.dag.Pipeline;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Takes a program up to its submission, and starts nothing. Flink's call for a plan then answers with that of the program. */
public final class Checker {
    private Checker() {}

    /**
     * The command is the entry class, followed by the arguments. With a snapshot, the name of the job in the plan is what of its
     * state the program cannot take.
     */
    public static void check(String[] command, String snapshot) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        int parallelism = env.getParallelism();
        TrialWrite.run(config);
        config.setString(UserCode.IS_CHECKED, "true");
        // Stays open: Flink makes the plan from its classes when this main() has ended.
        PackagedProgram program = UserCode.open(config, command);
        ClassLoader classes = program.getUserCodeClassLoader();
        List<String> featuresOff = ProgramFit.check(config, classes);
        Pipeline pipeline = UserCode.build(program, config, parallelism, true);
        if (pipeline instanceof StreamGraph) {
            StreamGraph graph = (StreamGraph) pipeline;
            String checkpoints = env.getConfiguration().get(CheckpointingOptions.CHECKPOINTS_DIRECTORY);
            Passage job = new Passage(graph, config, classes, new StateGuard(config, command), checkpoints);
            job.isChecked = true;
            job.snapshot = snapshot;
            Step.passAll(job);
            boolean nameIsAnswer = snapshot != null || !job.guard.applies();
            if (nameIsAnswer) {
                graph.setJobName(ProgramFit.withReport(graph.getJobName(), featuresOff));
            }
            job.answerWithClaims(nameIsAnswer);
            compileOperators(graph, classes);
            env.executeAsync(graph);
        }
        Step.passNone(config);
        Answer.give(env, Map.of("runs", true));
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
