package dev.waterwheel.sql;

import static dev.waterwheel.internals.KafkaMembers.AT_TIMESTAMP;
import static dev.waterwheel.internals.KafkaMembers.EARLIEST;
import static dev.waterwheel.internals.KafkaMembers.LATEST;
import static dev.waterwheel.internals.KafkaMembers.OFFSET;
import static dev.waterwheel.internals.KafkaMembers.TIMESTAMP;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** How far back the topics of a table reach. */
final class KafkaReach {
    /** The time of the oldest record in milliseconds; -1: there is none. */
    long oldest = -1;
    /** From the time asked for on. Offsets also count the marks of transactions, and what compaction has removed. */
    long records;
    /** Those that retention has removed, if the time asked for is before all that are left. */
    long deleted;

    /** Takes a time in milliseconds, or -1 for all records. Null: not known within the limit. */
    static KafkaReach ask(Map<String, String> tableOptions, long since, Duration limit) {
        return Background.within(limit, () -> {
            try (KafkaAdmin kafka = new KafkaAdmin(tableOptions, limit)) {
                List<Object> partitions = kafka.partitionsOf(tableOptions);
                Map<Object, Object> first = kafka.offsets(partitions, EARLIEST);
                Map<Object, Object> oldest = kafka.offsets(partitions, AT_TIMESTAMP, 0L);
                Map<Object, Object> from = since < 0 ? first : kafka.offsets(partitions, AT_TIMESTAMP, since);
                Map<Object, Object> end = kafka.offsets(partitions, LATEST);
                KafkaReach reach = new KafkaReach();
                for (Object partition : partitions) {
                    long time = TIMESTAMP.call(oldest.get(partition));
                    reach.add(offset(first, partition), time, offset(from, partition), offset(end, partition), since);
                }
                return reach;
            }
        });
    }

    private static long offset(Map<Object, Object> offsets, Object partition) {
        return OFFSET.call(offsets.get(partition));
    }

    /** Adds a partition. Kafka answers -1 for a time after its last record. */
    void add(long first, long timeOfFirst, long from, long end, long since) {
        oldest = oldest < 0 || timeOfFirst >= 0 && timeOfFirst < oldest ? timeOfFirst : oldest;
        records += from < 0 ? 0 : end - from;
        deleted += since < 0 || since < timeOfFirst ? first : 0;
    }
}
