package dev.waterwheel.launcher.state;

import org.apache.flink.core.fs.Path;

/** A file that a snapshot needs, and that the state storage does not give as it was written. */
public final class Damage {
    /** The kinds have the words of flink.DamageKind. */
    public static final String MISSING = "Missing";

    public static final String WRONG_SIZE = "WrongSize";
    public static final String UNREADABLE = "Unreadable";

    public final Path file;
    public final String kind;

    public Damage(Path file, String kind) {
        this.file = file;
        this.kind = kind;
    }
}
