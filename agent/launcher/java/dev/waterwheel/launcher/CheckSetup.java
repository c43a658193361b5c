package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.storage.TrialWrite;
import dev.waterwheel.launcher.tool.Answer;
import java.util.List;
import java.util.Map;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Checks what can be known without running any of the program: the state storage, the jars, the entry class, and that the
 * snapshot can be read. Takes the arguments of {@link CheckState}; the snapshot may be empty.
 */
public final class CheckSetup {
    private CheckSetup() {}

    public static void main(String[] args) throws Exception {
        Configuration config = new Configuration((Configuration) StreamExecutionEnvironment.getExecutionEnvironment().getConfiguration());
        TrialWrite.run(config);
        String unreadable;
        List<String> featuresOff;
        try (PackagedProgram program = UserCode.program(config, args[1], new String[0])) {
            featuresOff = ProgramFit.check(config, program.getUserCodeClassLoader());
            unreadable = args[0].isEmpty() ? "" : State.whyUnreadable(args[0], program.getUserCodeClassLoader());
        }
        Answer.give(Map.of("unknown", unreadable, "statements", featuresOff));
    }
}
