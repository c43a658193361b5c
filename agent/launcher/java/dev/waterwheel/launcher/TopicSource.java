package dev.waterwheel.launcher;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.SUBSCRIBER;
import static dev.waterwheel.internals.ConnectorMembers.TOPICS;
import static dev.waterwheel.internals.KafkaMembers.ALL_CONFIGS;
import static dev.waterwheel.internals.KafkaMembers.ALL_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.ALL_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_CONFIGS;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.EARLIEST;
import static dev.waterwheel.internals.KafkaMembers.LATEST;
import static dev.waterwheel.internals.KafkaMembers.LIST_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.NEW_RESOURCE;
import static dev.waterwheel.internals.KafkaMembers.OFFSET;
import static dev.waterwheel.internals.KafkaMembers.OF_TOPIC;
import static dev.waterwheel.internals.KafkaMembers.PARTITIONS;
import static dev.waterwheel.internals.KafkaMembers.PARTITION_NUMBER;
import static dev.waterwheel.internals.KafkaMembers.RESOURCE_NAME;
import static dev.waterwheel.internals.KafkaMembers.SETTING;
import static dev.waterwheel.internals.KafkaMembers.SETTING_VALUE;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_NAME;

import dev.waterwheel.internals.DeclaredMethod;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** Flink's source for Kafka. It asks with the source's own login and client library, and reads only metadata. */
final class TopicSource extends AskedSource {

    /** Keeps the loading of Kafka's classes out of the job's outage. */
    private static final Duration AFTER_THE_START = Duration.ofSeconds(3);

    private final Properties client = new Properties();
    private final Set<String> topics = new ConcurrentSkipListSet<>();

    /** Without its position, the source continues at the end of a partition. */
    private final boolean jumpsToEnd;

    TopicSource(Object source) {
        client.putAll((Properties) CONSUMER_SETTINGS.get(source));
        client.put("request.timeout.ms", Long.toString(PATIENCE.toMillis()));
        client.put("default.api.timeout.ms", Long.toString(PATIENCE.toMillis()));
        jumpsToEnd = "latest".equalsIgnoreCase(client.getProperty("auto.offset.reset", "latest"));
        Object named = TOPICS.ofAny(SUBSCRIBER.get(source));
        if (named instanceof Collection) {
            ((Collection<?>) named).forEach(topic -> topics.add(topic.toString()));
        }
    }

    static boolean fits(Object part) {
        return part.getClass().getName().equals("org.apache.flink.connector.kafka.source.KafkaSource");
    }

    @Override
    boolean isAskedFirst() {
        return false;
    }

    @Override
    void ask(OperatorState saved, boolean isFirst, ClassLoader classes) throws Exception {
        Map<String, Map<Integer, Long>> positions = positions(elements(saved, "SourceReaderState"));
        topics.addAll(positions.keySet());
        if (!jumpsToEnd || positions.isEmpty()) { // otherwise the end is wanted as the source finds it
            Thread.sleep(AFTER_THE_START.toMillis());
        }
        Object admin = connect(classes);
        try {
            Gap gap = new Gap();
            for (Map.Entry<String, Map<Integer, Long>> topic : positions.entrySet()) {
                Set<Integer> partitions = topic.getValue().keySet();
                Map<Integer, Long> first = offsets(admin, topic.getKey(), partitions, EARLIEST, classes);
                Map<Integer, Long> end = offsets(admin, topic.getKey(), partitions, LATEST, classes);
                topic.getValue()
                        .forEach((part, at) -> gap.add(topic.getKey(), part, at, first.get(part), end.get(part)));
            }
            if (!gap.topics.isEmpty()) {
                String cause = gap.deleted > 0 ? "Retention" : "ShorterTopic";
                tellGap(cause, String.join(", ", gap.topics), gap.positions, gap.deleted, jumpsToEnd ? gap.left : 0);
            }
            askRetention(admin, classes);
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    /** The sum of the end offsets of its partitions. It grows by one with each record that is written. */
    long end(ClassLoader classes) throws Exception {
        Object admin = connect(classes);
        try {
            long sum = 0;
            Object described = ALL_TOPICS.call(DESCRIBE_TOPICS.call(admin, new ArrayList<>(topics)));
            for (Object topic : await(described).values()) {
                int count = ((List<?>) PARTITIONS.call(topic)).size();
                Set<Integer> partitions = IntStream.range(0, count).boxed().collect(Collectors.toSet());
                for (long end : offsets(admin, TOPIC_NAME.call(topic), partitions, LATEST, classes)
                        .values()) {
                    sum += end;
                }
            }
            return sum;
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    private Object connect(ClassLoader classes) {
        return CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), client);
    }

    /** What the partitions lack in which a saved position no longer exists. */
    static final class Gap {
        final Set<String> topics = new TreeSet<>();
        final List<String> positions = new ArrayList<>();
        long deleted;
        /** Records that these partitions still have. */
        long left;

        void add(String topic, int partition, long saved, long first, long end) {
            if (saved < first || saved > end) {
                topics.add(topic);
                positions.add(topic + "-" + partition + "@" + saved);
                deleted += Math.max(first - saved, 0);
                left += end - first;
            }
        }
    }

    /** The next offsets by topic and partition. A split that has read nothing yet may have a negative mark in its place. */
    static Map<String, Map<Integer, Long>> positions(List<ByteBuffer> splits) throws IOException {
        Map<String, Map<Integer, Long>> all = new TreeMap<>();
        for (ByteBuffer split : splits) {
            if (split.getInt() != 0 || split.getInt() != split.remaining()) {
                throw new IOException("the splits have a format that is not known");
            }
            byte[] topic = new byte[split.getShort()];
            int partition = split.get(topic).getInt();
            long offset = split.getLong();
            if (offset >= 0) {
                all.computeIfAbsent(new String(topic, StandardCharsets.UTF_8), name -> new TreeMap<>())
                        .put(partition, offset);
            }
        }
        return all;
    }

    private Map<Integer, Long> offsets(
            Object admin, String topic, Set<Integer> partitions, DeclaredMethod which, ClassLoader classes)
            throws Exception {
        Class<?> partition = NEW_PARTITION.ownerIn(classes);
        Object spec = which.call(which.ownerIn(classes));
        Map<Object, Object> asked = new HashMap<>();
        for (int number : partitions) {
            asked.put(NEW_PARTITION.call(partition, topic, number), spec);
        }
        Map<Integer, Long> all = new HashMap<>();
        for (Map.Entry<?, ?> one :
                await(ALL_OFFSETS.call(LIST_OFFSETS.call(admin, asked))).entrySet()) {
            all.put(PARTITION_NUMBER.call(one.getKey()), OFFSET.call(one.getValue()));
        }
        return all;
    }

    /** Tells the topic that keeps its records for the shortest time. */
    private void askRetention(Object admin, ClassLoader classes) throws Exception {
        Object kind = OF_TOPIC.get(OF_TOPIC.ownerIn(classes));
        List<Object> asked = new ArrayList<>();
        for (String topic : topics) {
            asked.add(NEW_RESOURCE.call(NEW_RESOURCE.ownerIn(classes), kind, topic));
        }
        long shortest = Long.MAX_VALUE;
        for (Map.Entry<?, ?> topic :
                await(ALL_CONFIGS.call(DESCRIBE_CONFIGS.call(admin, asked))).entrySet()) {
            long retention = Long.parseLong(setting(topic.getValue(), "retention.ms"));
            boolean deletes = setting(topic.getValue(), "cleanup.policy").contains("delete") && retention > 0;
            if (deletes && retention < shortest) {
                shortest = retention;
                tell("retention", Map.of("topic", RESOURCE_NAME.call(topic.getKey()), "millis", retention));
            }
        }
    }

    private static String setting(Object settings, String name) {
        return SETTING_VALUE.call(SETTING.call(settings, name));
    }

    private static Map<?, ?> await(Object future) throws Exception {
        return (Map<?, ?>) ((Future<?>) future).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
