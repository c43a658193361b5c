package dev.waterwheel.launcher;

import dev.waterwheel.launcher.submit.Submitter;
import dev.waterwheel.launcher.tool.Answer;
import java.util.Map;

/**
 * Starts a program in a shared Flink. Takes the same arguments as {@link Launcher}; without any, it only answers that it exists.
 */
public final class Shared {
    private Shared() {}

    public static void main(String[] args) throws Exception {
        if (args.length == 0) {
            Answer.give(Map.of("downloads", true));
        } else {
            Submitter.startOneJob(args, false);
        }
    }
}
