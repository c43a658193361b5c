package dev.waterwheel.sql;

import org.apache.flink.configuration.Configuration;

/** What the job's owner allows for a change that would be refused. */
final class Consent {
    /** As the agent and the manifest call them. */
    static final String EMPTY = "empty";

    static final String KEEP = "keep";
    static final String ALLOW_LOSS = "allowNonRestoredState";

    /** Of the one change that {@link #way} is for; empty: none. */
    final String change;

    final String way;

    /** For each change: state that no operator can take is dropped. */
    final boolean allowLoss;

    Consent(String change, String way, boolean allowLoss) {
        this.change = change;
        this.way = way;
        this.allowLoss = allowLoss;
    }

    static Consent of(Configuration config, Start start) {
        return new Consent(
                config.getString("waterwheel.state-change.id", ""),
                config.getString("waterwheel.state-change.state", ""),
                start.allowLoss);
    }
}
