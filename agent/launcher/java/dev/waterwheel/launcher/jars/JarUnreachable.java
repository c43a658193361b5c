package dev.waterwheel.launcher.jars;

import java.io.IOException;

/** A jar that the spec names cannot be fetched now. The agent knows this class by its name. */
public final class JarUnreachable extends IOException {
    private static final long serialVersionUID = 1;

    JarUnreachable(String message, Throwable cause) {
        super(message, cause);
    }
}
