package dev.waterwheel.launcher;

import dev.waterwheel.launcher.tool.Answer;
import java.util.Map;
import org.apache.flink.runtime.util.EnvironmentInformation;

/** The smallest tool: answers with the version of Flink that runs it and repeats its arguments. */
public final class Version {
    private Version() {}

    public static void main(String[] args) throws Exception {
        Answer.give(Map.of("flink", EnvironmentInformation.getVersion(), "args", args));
    }
}
