package dev.waterwheel.launcher.jars;

import java.io.IOException;

/** A jar that the spec names cannot be had: another try would end the same. The agent knows this class by its name. */
public final class JarMissing extends IOException {
    private static final long serialVersionUID = 1;

    JarMissing(String message) {
        super(message);
    }
}
