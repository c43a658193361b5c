package dev.waterwheel.launcher.guard;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;

/** What the spec allows to happen to the job's state. The agent passes it with each check and start. */
final class Consent {
    static final String EMPTY = "empty";
    static final String KEEP = "keep";
    static final String LOSS = "allowNonRestoredState";

    private static final String PREFIX = "waterwheel.state-change.";

    /** Of the one change that is allowed; empty: none. */
    final String id;

    /** {@link #EMPTY} or {@link #KEEP}. */
    final String state;

    /** State that no operator reads may be dropped. */
    final boolean allowsLoss;

    Consent(Configuration config) {
        id = config.getString(PREFIX + "id", "");
        state = config.getString(PREFIX + "state", "");
        allowsLoss = Boolean.parseBoolean(config.getString(PREFIX + "allow-loss", "false"))
                || SavepointRestoreSettings.fromConfiguration(config).allowNonRestoredState();
    }
}
