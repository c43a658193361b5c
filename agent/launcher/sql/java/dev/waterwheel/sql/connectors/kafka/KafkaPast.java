package dev.waterwheel.sql.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.AT_TIMESTAMP;
import static dev.waterwheel.internals.KafkaMembers.EARLIEST;
import static dev.waterwheel.internals.KafkaMembers.LATEST;
import static dev.waterwheel.internals.KafkaMembers.OFFSET;
import static dev.waterwheel.internals.KafkaMembers.PARTITION_NUMBER;
import static dev.waterwheel.internals.KafkaMembers.TIMESTAMP;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Identity;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks Kafka for the {@link Past} of a table's topics. */
final class KafkaPast {
    private KafkaPast() {}

    static Past ask(Reading reading) throws Exception {
        Map<String, String> table = reading.options;
        long since = reading.since;
        Past past = new Past(Past.Kind.LOG);
        past.system = KafkaServer.KAFKA;
        past.ofUpserts = Connectors.nameIn(table).equals(UpsertKafkaConnector.NAME);
        past.ofEvents = !past.ofUpserts;
        past.since = since;
        long time = since < 0 && startOf(table).equals("timestamp")
                ? Long.parseLong(table.get("scan.startup.timestamp-millis"))
                : since;
        try (KafkaAdmin kafka = new KafkaAdmin(table, reading.patience)) {
            List<String> topics = kafka.topicsOf(table);
            List<Object> partitions = kafka.partitionsOf(table);
            Map<Object, Object> firsts = kafka.offsets(partitions, EARLIEST);
            Map<Object, Object> oldest = kafka.offsets(partitions, AT_TIMESTAMP, 0L);
            Map<Object, Object> atTime = time < 0 ? Map.of() : kafka.offsets(partitions, AT_TIMESTAMP, time);
            Map<Object, Object> ends = kafka.offsets(partitions, LATEST);
            for (Object partition : partitions) {
                long first = OFFSET.call(firsts.get(partition));
                long end = OFFSET.call(ends.get(partition));
                long timeOfFirst = TIMESTAMP.call(oldest.get(partition));
                timeOfFirst = timeOfFirst < 0 ? System.currentTimeMillis() : timeOfFirst;
                long wanted = time < 0 ? namedOffset(table, PARTITION_NUMBER.call(partition)) : 0;
                if (time > timeOfFirst) {
                    wanted = OFFSET.call(atTime.get(partition)); // -1 after the last record
                }
                past.addPartition(partition.toString(), wanted < 0 ? end : wanted, first, timeOfFirst, end);
            }
            past.compacted = kafka.compactsAny(topics);
            past.gone = hasLostATopic(kafka.describe(topics), reading.identities)
                    ? "a topic that the job has read is gone, or was created again"
                    : "";
        }
        return past;
    }

    /** A fresh run would begin there too. */
    static boolean namesItsStart(Map<String, String> table) {
        return startOf(table).matches("timestamp|specific-offsets");
    }

    private static String startOf(Map<String, String> table) {
        return table.getOrDefault("scan.startup.mode", "").toLowerCase(Locale.ROOT);
    }

    private static long namedOffset(Map<String, String> table, int partition) {
        Matcher named = Pattern.compile("partition:" + partition + ",offset:(\\d+)")
                .matcher(table.getOrDefault("scan.startup.specific-offsets", ""));
        return namesItsStart(table) && named.find() ? Long.parseLong(named.group(1)) : 0;
    }

    private static boolean hasLostATopic(Map<String, Future<?>> topics, List<Identity> earlier) throws Exception {
        Set<String> ids = new HashSet<>();
        for (Future<?> topic : topics.values()) {
            ids.add(KafkaAdmin.topicId(topic));
        }
        return earlier.stream().anyMatch(old -> !ids.containsAll(old.parts.values()));
    }
}
