package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.SUBSCRIBER;

import dev.waterwheel.internals.Fields;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.flink.api.connector.source.Source;

/**
 * Finds what a Kafka source would go on reading although its program no longer names it. Flink restores each saved partition,
 * whatever the source subscribes to. The snapshot's metadata lists them, so this needs neither a saved graph nor a broker.
 */
public final class LeftTopics {
    private static final int COORDINATOR_FORMAT = 1;
    private static final String OF_PARTITIONS = "PartitionSetSubscriber";
    private static final Set<String> SUBSCRIBERS =
            Set.of("TopicListSubscriber", "TopicPatternSubscriber", OF_PARTITIONS);

    private LeftTopics() {}

    /** Whether it is Kafka's source, and names its topics in one of Flink's own ways. */
    public static boolean areKnownOf(Object source) {
        return isA("KafkaSource", source) && SUBSCRIBERS.stream().anyMatch(kind -> isA(kind, SUBSCRIBER.ofAny(source)));
    }

    /** Takes such a source and the saved state of its coordinator. If the source names partitions, so does the result. */
    public static Set<String> of(Object source, byte[] coordinator) throws IOException {
        Object subscriber = SUBSCRIBER.ofAny(source);
        List<Object> named = Fields.find(subscriber, part -> isName(part) || part instanceof Pattern);
        boolean byPartition = isA(OF_PARTITIONS, subscriber);
        List<Object> saved = Fields.all(enumerator((Source<?, ?, ?>) source, coordinator));
        if (saved.size() >= Fields.MOST_OBJECTS) {
            throw new IOException("the source has too many partitions");
        }
        Set<String> left = new TreeSet<>();
        saved.stream()
                .filter(LeftTopics::isPartition)
                .map(Object::toString)
                .forEach(name -> left.add(byPartition ? name : name.substring(0, name.lastIndexOf('-'))));
        left.removeIf(name -> named.stream().anyMatch(wanted -> covers(wanted, name)));
        return left;
    }

    private static Object enumerator(Source<?, ?, ?> source, byte[] coordinator) throws IOException {
        ByteBuffer saved = ByteBuffer.wrap(coordinator);
        int format = saved.getInt();
        int version = saved.getInt();
        if (format != COORDINATOR_FORMAT || saved.getInt() != saved.remaining()) {
            throw new IOException("the coordinator's state has a format that is not known");
        }
        byte[] state = new byte[saved.remaining()];
        saved.get(state);
        return source.getEnumeratorCheckpointSerializer().deserialize(version, state);
    }

    private static boolean covers(Object wanted, String name) {
        return wanted instanceof Pattern
                ? ((Pattern) wanted).matcher(name).matches()
                : wanted.toString().equals(name);
    }

    private static boolean isName(Object part) {
        return part instanceof String || isPartition(part);
    }

    private static boolean isPartition(Object part) {
        return isA("TopicPartition", part);
    }

    /** Programs bring shaded copies of these classes. */
    private static boolean isA(String simpleName, Object part) {
        return part != null && part.getClass().getName().endsWith("." + simpleName);
    }
}
