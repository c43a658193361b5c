package dev.waterwheel.sql.connectors.kafka;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Writing;
import java.util.Map;

/** Topics in which the newest record of a key is its row. */
public final class UpsertKafkaConnector extends TopicConnector {
    static final String NAME = "upsert-kafka";

    public UpsertKafkaConnector() {
        super(NAME);
    }

    @Override
    public String findKeyFault(Map<String, String> options, boolean hasKey, boolean getsUpdates) {
        return hasKey ? "" : "it needs a key. Add PRIMARY KEY (…) NOT ENFORCED";
    }

    @Override
    public Changes giveChanges(boolean streamsByKey) {
        return Changes.UPSERTS;
    }

    @Override
    public Changes takeChanges(Map<String, String> options, boolean hasKey) {
        return hasKey ? Changes.UPSERTS : null;
    }

    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        return Writing.REPLACES;
    }
}
