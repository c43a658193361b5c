package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.SUBSCRIBER;
import static dev.waterwheel.internals.ConnectorMembers.TOPICS;
import static dev.waterwheel.launcher.connectors.Connectors.isCalled;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.flink.api.connector.source.Source;

/** The topics that a Kafka source names, and those that its state has. It needs no broker. */
final class Subscription {
    private static final int COORDINATOR_FORMAT = 1;
    private static final String OF_PARTITIONS = "PartitionSetSubscriber";
    private static final Set<String> SUBSCRIBERS =
            Set.of("TopicListSubscriber", "TopicPatternSubscriber", OF_PARTITIONS);

    private Subscription() {}

    /** It is empty for a source with a pattern, or with partitions. */
    static Collection<String> listedBy(Object source) {
        return Objects.requireNonNullElse(TOPICS.<Collection<String>>ofAny(SUBSCRIBER.get(source)), List.of());
    }

    static Optional<String> identify(Object source) {
        Object properties = CONSUMER_SETTINGS.ofAny(source);
        Set<String> topics = new TreeSet<>();
        Fields.find(SUBSCRIBER.ofAny(source), part -> part instanceof String || part instanceof Pattern)
                .forEach(topic -> topics.add(topic.toString()));
        if (topics.isEmpty() || !(properties instanceof Properties)) {
            return Optional.empty();
        }
        return Optional.of(Digest.of(topics, listServers((Properties) properties)));
    }

    static Set<String> listServers(Properties client) {
        return new TreeSet<>(
                Arrays.asList(client.getProperty("bootstrap.servers", "").trim().split("\\s*,\\s*")));
    }

    /**
     * Flink restores each saved partition, whatever the source subscribes to. The answer is known only for a source that names its
     * topics in one of Flink's own ways. If it names partitions, so does the answer.
     */
    static Optional<Set<String>> findLeft(Object source, byte[] coordinator) throws IOException {
        if (SUBSCRIBERS.stream().noneMatch(kind -> isCalled(SUBSCRIBER.ofAny(source), kind))) {
            return Optional.empty();
        }
        try {
            return Optional.of(readLeft(source, coordinator));
        } catch (IOException | RuntimeException e) {
            throw new IOException("names other topics or servers, and may go on reading the old topics", e);
        }
    }

    private static Set<String> readLeft(Object source, byte[] coordinator) throws IOException {
        Object subscriber = SUBSCRIBER.ofAny(source);
        List<Object> named = Fields.find(subscriber, part -> isName(part) || part instanceof Pattern);
        boolean byPartition = isCalled(subscriber, OF_PARTITIONS);
        List<Object> saved = Fields.all(enumerator((Source<?, ?, ?>) source, coordinator));
        if (saved.size() >= Fields.MOST_OBJECTS) {
            throw new IOException("the source has too many partitions");
        }
        Set<String> left = new TreeSet<>();
        saved.stream()
                .filter(Subscription::isPartition)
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
        return isCalled(part, "TopicPartition");
    }
}
