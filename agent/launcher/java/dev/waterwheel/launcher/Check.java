package dev.waterwheel.launcher;

import dev.waterwheel.launcher.submit.Checker;

/** Tries the state storage and the program, and starts nothing. Takes the same arguments as {@link Launcher}. */
public final class Check {
    private Check() {}

    public static void main(String[] args) throws Exception {
        Checker.check(args, null);
    }
}
