package dev.waterwheel.launcher;

import java.io.IOException;

/** A later term has taken the job over. The agent knows this class by its name. */
public final class Fenced extends IOException {
    private static final long serialVersionUID = 1;

    public Fenced() {
        super("A failover has taken the job over");
    }
}
