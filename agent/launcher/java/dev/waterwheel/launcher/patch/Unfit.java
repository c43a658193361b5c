package dev.waterwheel.launcher.patch;

/** A library is not as a correction expects it. */
final class Unfit extends RuntimeException {
    private static final long serialVersionUID = 1;

    Unfit(String reason) {
        super(reason);
    }
}
