package dev.waterwheel.launcher.program;

import java.io.IOException;

/** A file that is filled needs a variable that is not set. The agent knows it by its name. */
final class VariableMissing extends IOException {
    private static final long serialVersionUID = 1L;

    VariableMissing(String message) {
        super(message);
    }
}
