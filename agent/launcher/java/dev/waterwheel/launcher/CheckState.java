package dev.waterwheel.launcher;

import dev.waterwheel.launcher.submit.Checker;
import java.util.Arrays;

/**
 * Does what {@link Check} does, and says which state of a snapshot the program cannot take. Takes the path of the snapshot,
 * then the same arguments as {@link Launcher}.
 */
public final class CheckState {
    private CheckState() {}

    public static void main(String[] args) throws Exception {
        Checker.check(Arrays.copyOfRange(args, 1, args.length), args[0]);
    }
}
