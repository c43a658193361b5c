package dev.waterwheel.launcher;

import dev.waterwheel.launcher.submit.Step;
import dev.waterwheel.launcher.tool.Answer;
import java.util.Map;

/** Answers with the steps that a job passes in this JobManager. Released agents only look whether this class exists. */
public final class CanSeek {
    private CanSeek() {}

    public static void main(String[] args) throws Exception {
        Answer.give(Map.of("steps", Step.namePossible()));
    }
}
