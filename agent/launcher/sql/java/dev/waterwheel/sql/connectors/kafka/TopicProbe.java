package dev.waterwheel.sql.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.KafkaMembers.ASSIGN;
import static dev.waterwheel.internals.KafkaMembers.BEGINNING_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.CONSUMER_POSITION;
import static dev.waterwheel.internals.KafkaMembers.NEW_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.POLL;
import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.SEEK;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;
import org.slf4j.LoggerFactory;

/** Asks Kafka why a reader gets no record for some offsets. It has the source's login, joins no group, and blocks no task. */
final class TopicProbe {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A partition in which a record has waited is left alone so long: each fetch counts against the job's quota. */
    private static final Duration RESTS = Duration.ofSeconds(20);

    private final ExecutorService thread = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), new ExecutorThreadFactory("waterwheel-replay"));
    private final ClassLoader classes;
    private final Properties settings = new Properties();

    /** By partition: the offset of the record that has waited there, and when. */
    private final Map<String, long[]> waited = new HashMap<>();

    private Object consumer;

    /** By the ids of splits. It lacks what Kafka has not told. */
    static final class Answer {
        final Map<String, Long> first = new HashMap<>();

        /** These have no record from their position to their end. */
        final Set<String> exhausted = new HashSet<>();
    }

    TopicProbe(Object kafkaSource) {
        classes = kafkaSource.getClass().getClassLoader();
        settings.putAll(CONSUMER_SETTINGS.<Properties>get(kafkaSource));
        settings.keySet().removeAll(List.of("group.id", "group.instance.id", "client.id", "interceptor.classes"));
        settings.putAll(Map.of(
                "enable.auto.commit",
                "false",
                "max.poll.records",
                "1",
                "max.partition.fetch.bytes",
                "16384",
                "fetch.max.wait.ms",
                "50"));
    }

    Future<Answer> ask(Set<String> doubted, Map<String, Account> stalled) {
        return thread.submit(() -> {
            Answer answer = new Answer();
            try {
                consumer = consumer == null ? NEW_CONSUMER.call(NEW_CONSUMER.ownerIn(classes), settings) : consumer;
                List<Object> partitions = doubted.stream().map(this::partition).collect(Collectors.toList());
                BEGINNING_OFFSETS
                        .<Map<Object, Long>>call(consumer, partitions, PATIENCE)
                        .forEach((partition, first) -> answer.first.put(partition.toString(), first));
                stalled.keySet().stream()
                        .filter(id -> !rests(id, stalled.get(id)) && isExhausted(id, stalled.get(id)))
                        .forEach(answer.exhausted::add);
            } catch (RuntimeException e) { // only its class: a message can repeat a part of the login
                LoggerFactory.getLogger(TopicProbe.class)
                        .info(
                                "A question about the replay got no answer: {}",
                                e.getClass().getName());
            }
            return answer;
        });
    }

    private boolean rests(String id, Account account) {
        long[] record = waited.get(id);
        return record != null && account.next <= record[0] && System.nanoTime() - record[1] < RESTS.toNanos();
    }

    private boolean isExhausted(String id, Account account) {
        Object partition = partition(id);
        ASSIGN.call(consumer, List.of(partition));
        SEEK.call(consumer, partition, account.next);
        for (long began = System.nanoTime(); System.nanoTime() - began < PATIENCE.toNanos(); ) {
            for (Object record : POLL.<Iterable<?>>call(consumer, Duration.ofMillis(50))) {
                long offset = RECORD_OFFSET.call(record);
                waited.put(id, new long[] {offset, System.nanoTime()});
                return offset >= account.end;
            }
            if (CONSUMER_POSITION.<Long>call(consumer, partition, PATIENCE) >= account.end) {
                return true;
            }
        }
        return false;
    }

    private Object partition(String id) {
        int dash = id.lastIndexOf('-');
        return NEW_PARTITION.call(
                NEW_PARTITION.ownerIn(classes), id.substring(0, dash), Integer.parseInt(id.substring(dash + 1)));
    }

    /** A later question opens another client. */
    void close() {
        thread.submit(() -> {
            Object open = consumer;
            consumer = null;
            if (open != null) {
                CLOSE_CONSUMER.call(open, Duration.ZERO);
            }
        });
    }
}
