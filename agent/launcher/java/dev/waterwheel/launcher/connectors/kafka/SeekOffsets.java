package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.ALL_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.AT_TIMESTAMP;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.EACH_TOPIC;
import static dev.waterwheel.internals.KafkaMembers.EARLIEST;
import static dev.waterwheel.internals.KafkaMembers.LATEST;
import static dev.waterwheel.internals.KafkaMembers.LIST_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.OFFSET;
import static dev.waterwheel.internals.KafkaMembers.TIMESTAMP;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_ID;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_NAME;

import dev.waterwheel.launcher.SeekRefused;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.TemporaryClassLoaderContext;
import org.slf4j.LoggerFactory;

/** Asks Kafka what the partitions of a seek have, with the source's own login and client library. */
final class SeekOffsets {
    private static final int MOST_NAMED = 8;

    private SeekOffsets() {}

    /** Takes the time of the seek; -1: it has none. */
    static void fill(List<SeekPlan.Partition> partitions, long time, Object kafkaSource) throws SeekRefused {
        ClassLoader classes = kafkaSource.getClass().getClassLoader();
        Map<Object, SeekPlan.Partition> asked = new HashMap<>();
        partitions.forEach(
                one -> asked.put(NEW_PARTITION.call(NEW_PARTITION.ownerIn(classes), one.topic, one.number), one));
        try (TemporaryClassLoaderContext ignored = TemporaryClassLoaderContext.of(classes)) {
            Object admin = CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), TopicSource.clientOf(kafkaSource));
            try {
                Class<?> specs = EARLIEST.ownerIn(classes);
                list(admin, asked, EARLIEST.call(specs), (one, told) -> one.first = OFFSET.call(told));
                list(admin, asked, LATEST.call(specs), (one, told) -> one.end = OFFSET.call(told));
                if (time >= 0) {
                    list(
                            admin,
                            asked,
                            AT_TIMESTAMP.call(specs, 0L),
                            (one, told) -> one.oldestTime = TIMESTAMP.call(told));
                    list(admin, asked, AT_TIMESTAMP.call(specs, time), (one, told) -> one.atTime = OFFSET.call(told));
                }
            } finally {
                CLOSE_ADMIN.call(admin, Duration.ZERO);
            }
        } catch (Exception e) { // only its class: a message can repeat a part of the login
            String names = partitions.stream()
                    .limit(MOST_NAMED)
                    .map(SeekPlan.Partition::name)
                    .collect(Collectors.joining(", "));
            throw new SeekRefused("Kafka has not told the offsets of " + names
                    + (partitions.size() > MOST_NAMED ? " and more (" : " (")
                    + ExceptionUtils.stripExecutionException(e).getClass().getSimpleName() + ")");
        }
    }

    /** A topic is left out if Kafka does not tell its id. */
    static Map<String, String> askIds(Set<String> topics, Object kafkaSource) {
        ClassLoader classes = kafkaSource.getClass().getClassLoader();
        Map<String, String> ids = new HashMap<>();
        try (TemporaryClassLoaderContext ignored = TemporaryClassLoaderContext.of(classes)) {
            Object admin = CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), TopicSource.clientOf(kafkaSource));
            try {
                Object described = DESCRIBE_TOPICS.call(admin, new ArrayList<>(topics));
                for (Future<?> topic :
                        EACH_TOPIC.<Map<String, Future<?>>>call(described).values()) {
                    addId(topic, ids);
                }
            } finally {
                CLOSE_ADMIN.call(admin, Duration.ZERO);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            logSilence(e);
        }
        return ids;
    }

    private static void addId(Future<?> answer, Map<String, String> ids) throws InterruptedException {
        try {
            Object topic = answer.get();
            String id = Objects.toString(TOPIC_ID.<Object>call(topic), TopicSource.NO_ID);
            if (!id.equals(TopicSource.NO_ID)) {
                ids.put(TOPIC_NAME.call(topic), id);
            }
        } catch (ExecutionException e) {
            logSilence(e.getCause());
        }
    }

    private static void logSilence(Throwable failure) {
        LoggerFactory.getLogger(SeekOffsets.class).info("Kafka has not told the id of a topic: {}", failure.getClass());
    }

    private static void list(
            Object admin,
            Map<Object, SeekPlan.Partition> asked,
            Object spec,
            BiConsumer<SeekPlan.Partition, Object> take)
            throws Exception {
        Map<Object, Object> specs =
                asked.keySet().stream().collect(Collectors.toMap(partition -> partition, partition -> spec));
        ALL_OFFSETS
                .<Future<Map<?, ?>>>call(LIST_OFFSETS.<Object>call(admin, specs))
                .get()
                .forEach((partition, told) -> take.accept(asked.get(partition), told));
    }
}
