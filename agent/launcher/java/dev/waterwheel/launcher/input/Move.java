package dev.waterwheel.launcher.input;

/** Where a seek takes one partition of a reader. */
public final class Move {
    /** See {@link Records#keyOf}. */
    public final String key;

    /** Negative: the reader has no position yet. */
    public final long from;

    public final long target;

    /** Of the partition. */
    public final long end;

    public Move(String key, long from, long target, long end) {
        this.key = key;
        this.from = from;
        this.target = target;
        this.end = end;
    }
}
