package dev.waterwheel.launcher;

import dev.waterwheel.launcher.submit.Submitter;

/** Starts the job of a try. Takes the same arguments as {@link Launcher}. */
public final class Try {
    private Try() {}

    public static void main(String[] args) throws Exception {
        Submitter.startOneJob(args, true);
    }
}
