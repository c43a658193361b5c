package dev.waterwheel.sql.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.FROM_EARLIEST;
import static dev.waterwheel.internals.ConnectorMembers.FROM_TIMESTAMP;
import static dev.waterwheel.internals.ConnectorMembers.STARTING_OFFSETS;
import static dev.waterwheel.internals.GraphMembers.REPLAYED_SOURCE;

import dev.waterwheel.sql.connectors.Beginning;
import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Formats;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.Writing;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/** Topics whose records are rows, or changes that a format describes. */
public final class KafkaConnector extends TopicConnector {
    public KafkaConnector() {
        super("kafka", Trait.SEEKABLE);
    }

    /** A replay reads just where retention deletes. Flink would then jump to the end or fail, as the table's own start implies. */
    @Override
    public void rewind(Object operator, Map<String, String> options, Beginning beginning, boolean holdsEventTime) {
        Object kafka = REPLAYED_SOURCE.get(operator);
        CONSUMER_SETTINGS.<Properties>get(kafka).setProperty("auto.offset.reset", "earliest");
        Class<?> initializers = FROM_EARLIEST.ownerIn(kafka.getClass().getClassLoader());
        if (beginning.since >= 0) {
            STARTING_OFFSETS.set(kafka, FROM_TIMESTAMP.call(initializers, beginning.since));
        } else if (!KafkaPast.namesItsStart(options)) {
            STARTING_OFFSETS.set(kafka, FROM_EARLIEST.call(initializers));
        }
        super.rewind(operator, options, beginning, holdsEventTime);
    }

    @Override
    public String findKeyFault(Map<String, String> options, boolean hasKey, boolean getsUpdates) {
        String format = Formats.nameIn(options);
        return hasKey && format.matches(Formats.APPENDING_MESSAGES)
                ? "the format " + format + " allows no PRIMARY KEY. Remove it, or use 'upsert-kafka'"
                : "";
    }

    @Override
    public String findBatchFault(Map<String, String> options) {
        boolean endless = options.getOrDefault("scan.bounded.mode", "unbounded").equalsIgnoreCase("unbounded");
        return endless ? "a batch job needs an end of the topic. Set 'scan.bounded.mode'" : "";
    }

    @Override
    public boolean lacksGroup(Map<String, String> options) {
        return findStart(options).equals("group-offsets") && !options.containsKey("properties.group.id");
    }

    @Override
    public Map<String, String> addBounds(Map<String, String> table, boolean isBatch) {
        Map<String, String> options = new HashMap<>(table);
        if (lacksGroup(table)) {
            options.put("scan.startup.mode", "earliest-offset");
        }
        if (isBatch) {
            options.putIfAbsent("scan.bounded.mode", "latest-offset");
        }
        return options;
    }

    @Override
    public Changes takeChanges(Map<String, String> options, boolean hasKey) {
        return Formats.nameIn(options).matches(Formats.APPENDING) ? Changes.INSERTS : null;
    }

    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        return Writing.APPENDS;
    }
}
