package dev.waterwheel.launcher;

import dev.waterwheel.launcher.jars.Download;
import dev.waterwheel.launcher.tool.Answer;
import java.util.Map;

/** Answers which jar this JobManager fetches, in words. */
public final class Fetching {
    private Fetching() {}

    public static void main(String[] args) throws Exception {
        Answer.give(Map.of("fetching", Download.doing));
    }
}
