package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.ASSIGN;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.CONSUMER_POSITION;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.NEW_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.POLL;
import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.SEEK;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The clients of Kafka with which one thread watches the topics of a job. They stay open, and sources with equal settings share them. */
final class WatchClients implements AutoCloseable {
    private static final Duration READ_WAITS = Duration.ofSeconds(3);

    final ClassLoader classes;

    private final Map<Properties, Object> admins = new HashMap<>();
    private final Map<Properties, Object> consumers = new HashMap<>();

    WatchClients(ClassLoader classes) {
        this.classes = classes;
    }

    Object admin(Properties ofSource) {
        return admins.computeIfAbsent(
                withoutGroup(ofSource), own -> CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), own));
    }

    /** The first offset from a position on that may hold a record for the source. It reads at most one batch of records. */
    long nextRecord(Properties ofSource, String topic, int number, long position, long end) {
        Object consumer = consumers.computeIfAbsent(
                withoutGroup(ofSource), own -> NEW_CONSUMER.call(NEW_CONSUMER.ownerIn(classes), own));
        Object partition = NEW_PARTITION.call(NEW_PARTITION.ownerIn(classes), topic, number);
        ASSIGN.call(consumer, List.of(partition));
        SEEK.call(consumer, partition, position);
        long reached = position;
        long began = System.nanoTime();
        while (reached < end && System.nanoTime() - began < READ_WAITS.toNanos()) {
            for (Object record : POLL.<Iterable<?>>call(consumer, Duration.ofMillis(50))) {
                return RECORD_OFFSET.<Long>call(record);
            }
            reached = CONSUMER_POSITION.<Long>call(consumer, partition, READ_WAITS);
        }
        return reached;
    }

    /** A client with these settings commits nothing, creates no topic, and never jumps over deleted offsets. */
    static Properties withoutGroup(Properties ofSource) {
        Properties own = new Properties();
        own.putAll(ofSource);
        own.keySet()
                .removeAll(List.of(
                        "group.id", "group.instance.id", "client.id", "client.id.prefix", "interceptor.classes"));
        own.put("enable.auto.commit", "false");
        own.put("allow.auto.create.topics", "false");
        own.put("auto.offset.reset", "none");
        own.put("max.poll.records", "1");
        own.put("max.partition.fetch.bytes", "16384");
        own.put("fetch.max.wait.ms", "50");
        return own;
    }

    @Override
    public void close() {
        admins.values().forEach(admin -> CLOSE_ADMIN.call(admin, Duration.ZERO));
        consumers.values().forEach(consumer -> CLOSE_CONSUMER.call(consumer, Duration.ZERO));
    }
}
