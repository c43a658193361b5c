package dev.waterwheel.launcher.program;

import java.io.IOException;

/** The machine cannot run programs in Python: another try would end the same. The agent knows this class by its name. */
final class PythonMissing extends IOException {
    private static final long serialVersionUID = 1;

    PythonMissing(String message) {
        super(message);
    }
}
