package dev.waterwheel.internals;

import org.apache.flink.runtime.util.EnvironmentInformation;

/** The version of the Flink in this process. */
final class FlinkVersion {
    /** Such as 2.3.1. */
    static final String FULL = EnvironmentInformation.getVersion();

    private static final int OWN = rankOf(FULL);

    private FlinkVersion() {}

    /** Takes a version without its patch, such as 2.3. */
    static boolean isAtLeast(String version) {
        return OWN >= rankOf(version);
    }

    /** A build without a number counts as the newest. */
    private static int rankOf(String version) {
        String[] parts = version.replace('-', '.').split("\\.");
        try {
            return Integer.parseInt(parts[0]) * 1000 + Integer.parseInt(parts[1]);
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            return Integer.MAX_VALUE;
        }
    }
}
