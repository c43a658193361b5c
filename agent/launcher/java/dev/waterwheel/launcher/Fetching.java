package dev.waterwheel.launcher;

import java.util.Map;

/** Answers which jar this JobManager fetches, in words. */
public final class Fetching {
    private Fetching() {}

    public static void main(String[] args) throws Exception {
        Answer.give(Map.of("fetching", Download.doing));
    }
}
