package dev.waterwheel.launcher.guard;

import java.util.List;

/** A jar or a program in Python must not start from its snapshot. The agent reads the change from the end of the message. */
public final class StateRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StateRefused(String reasons, String change, List<String> ways) {
        super("the program cannot take all state of the job: " + reasons + " [change " + change + "; ways: "
                + (ways.isEmpty() ? "none" : String.join(", ", ways)) + "]");
    }
}
