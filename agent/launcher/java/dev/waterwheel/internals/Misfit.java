package dev.waterwheel.internals;

/** Flink or a connector lacks something that our code needs. The agent knows this failure by the first words of its message. */
public final class Misfit extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    Misfit(Object missing) {
        super("Waterwheel's launcher cannot link to " + missing + " on Flink " + FlinkVersion.FULL);
    }
}
