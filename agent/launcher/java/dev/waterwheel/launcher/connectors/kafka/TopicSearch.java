package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.DESERIALIZE;
import static dev.waterwheel.internals.ConnectorMembers.OPEN_FORMAT;
import static dev.waterwheel.internals.ConnectorMembers.RECORD_FORMAT;
import static dev.waterwheel.internals.KafkaMembers.ASSIGN;
import static dev.waterwheel.internals.KafkaMembers.BEGINNING_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.CONSUMER_POSITION;
import static dev.waterwheel.internals.KafkaMembers.END_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.NEW_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.PARTITIONS_FOR;
import static dev.waterwheel.internals.KafkaMembers.POLL;
import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.RECORD_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.RECORD_TIMESTAMP;
import static dev.waterwheel.internals.KafkaMembers.RECORD_TOPIC;
import static dev.waterwheel.internals.KafkaMembers.SEEK;
import static dev.waterwheel.launcher.connectors.AskedSource.PATIENCE;

import dev.waterwheel.launcher.connectors.MovableSource;
import dev.waterwheel.launcher.input.Records;
import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.util.InstantiationUtil;

/** Reads the records of one source up to the present end, with the source's login and a copy of its format. It commits nothing. */
final class TopicSearch implements AutoCloseable {
    private static final Duration POLL_WAITS = Duration.ofMillis(200);

    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final Object format;
    private final Object consumer;

    /** By the client's object for each partition that is not read to its end. */
    private final Map<Object, Range> open = new LinkedHashMap<>();

    private static final class Range {
        String topic;
        int partition;
        long next;
        long end;
    }

    TopicSearch(Object source, DeserializationSchema.InitializationContext task) throws Exception {
        format = InstantiationUtil.clone(RECORD_FORMAT.<Serializable>get(source), classes);
        OPEN_FORMAT.invoke(format, task);
        Properties client = WatchClients.withoutGroup(TopicSource.clientOf(source));
        client.put("max.poll.records", "500");
        client.put("max.partition.fetch.bytes", Integer.toString(1 << 20));
        client.put("fetch.max.bytes", Integer.toString(4 << 20)); // a JobManager has little memory
        consumer = NEW_CONSUMER.call(NEW_CONSUMER.ownerIn(classes), client);
    }

    /** See {@link MovableSource#readRecords}. */
    List<String> read(Set<String> topics, Map<String, Long> positions, Instant deadline, MovableSource.Visitor visitor)
            throws Exception {
        for (String topic : topics) {
            findRanges(topic, positions);
        }
        ASSIGN.call(consumer, List.copyOf(open.keySet()));
        open.forEach((partition, range) -> SEEK.call(consumer, partition, range.next));
        while (!open.isEmpty() && Instant.now().isBefore(deadline)) {
            for (Object record : POLL.<Iterable<?>>call(consumer, POLL_WAITS)) {
                visitor.visit(
                        RECORD_TOPIC.call(record),
                        RECORD_PARTITION.<Integer>call(record),
                        RECORD_OFFSET.<Long>call(record),
                        RECORD_TIMESTAMP.<Long>call(record),
                        rows -> DESERIALIZE.invoke(format, record, rows));
            }
            open.forEach(
                    (partition, range) -> range.next = CONSUMER_POSITION.<Long>call(consumer, partition, PATIENCE));
            if (open.values().removeIf(range -> range.next >= range.end)) {
                ASSIGN.call(consumer, List.copyOf(open.keySet()));
            }
        }
        List<String> unread = new ArrayList<>();
        open.values()
                .forEach(range ->
                        unread.add(TopicSource.nameRange(range.topic, range.partition, range.next, range.end)));
        return unread;
    }

    /** A partition without a position is read from its oldest record. */
    private void findRanges(String topic, Map<String, Long> positions) {
        List<Object> partitions = new ArrayList<>();
        int count = PARTITIONS_FOR.<List<?>>call(consumer, topic, PATIENCE).size();
        for (int number = 0; number < count; number++) {
            partitions.add(NEW_PARTITION.call(NEW_PARTITION.ownerIn(classes), topic, number));
        }
        Map<Object, Long> first = BEGINNING_OFFSETS.call(consumer, partitions, PATIENCE);
        Map<Object, Long> end = END_OFFSETS.call(consumer, partitions, PATIENCE);
        for (int number = 0; number < count; number++) {
            Object partition = partitions.get(number);
            Range range = new Range();
            range.topic = topic;
            range.partition = number;
            range.next = Math.max(positions.getOrDefault(Records.keyOf(topic, number), 0L), first.get(partition));
            range.end = end.get(partition);
            if (range.next < range.end) {
                open.put(partition, range);
            }
        }
    }

    @Override
    public void close() {
        CLOSE_CONSUMER.call(consumer, Duration.ZERO);
    }
}
