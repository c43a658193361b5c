package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_SERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.ENUMERATOR_SERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.INPUT_PATHS;
import static dev.waterwheel.internals.ConnectorMembers.NUMBER_SOURCE;
import static dev.waterwheel.internals.ConnectorMembers.SEQUENCE_FROM;
import static dev.waterwheel.internals.ConnectorMembers.SEQUENCE_TO;
import static dev.waterwheel.internals.ConnectorMembers.SPLIT_SERIALIZER;
import static dev.waterwheel.internals.ConnectorMembers.SUBSCRIBER;
import static dev.waterwheel.internals.ConnectorMembers.WRITER_SERIALIZER;

import dev.waterwheel.internals.DeclaredMethod;
import dev.waterwheel.internals.Fields;
import dev.waterwheel.launcher.tool.Digest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** What the sources and sinks of Flink's own connectors show of their state. */
final class Connectors {
    private static final List<DeclaredMethod> SERIALIZERS =
            List.of(SPLIT_SERIALIZER, ENUMERATOR_SERIALIZER, WRITER_SERIALIZER, COMMITTABLE_SERIALIZER);

    private Connectors() {}

    /** A digest of what a source's positions point into; empty if that is not known. */
    static String origin(Object source) {
        switch (source.getClass().getSimpleName()) {
            case "FileSource":
                return paths(INPUT_PATHS.ofAny(source));
            case "KafkaSource":
                return topics(source);
            case "DataGeneratorSource":
                return origin(Objects.requireNonNullElse(NUMBER_SOURCE.<Object>ofAny(source), ""));
            case "NumberSequenceSource":
                return Digest.of(SEQUENCE_FROM.ofAny(source), SEQUENCE_TO.ofAny(source));
            default:
                return "";
        }
    }

    /** A digest of the versions in which a connector writes its state; empty if that is not known. */
    static String layout(Object connector) {
        if (GraphReader.isUsers(connector.getClass())) {
            return ""; // a check calls none of its methods
        }
        Map<String, Integer> versions = new TreeMap<>();
        for (DeclaredMethod getter : SERIALIZERS) {
            if (getter.isOfferedBy(connector)) {
                try {
                    versions.put(
                            getter.name,
                            getter.<SimpleVersionedSerializer<?>>call(connector).getVersion());
                } catch (RuntimeException | LinkageError e) {
                    return "";
                }
            }
        }
        return versions.isEmpty() ? "" : Digest.of(versions);
    }

    /** A table lists the partitions that exist when it is planned. They are no other origin. */
    private static String paths(Object paths) {
        if (!(paths instanceof Path[])) {
            return "";
        }
        Set<String> roots = new TreeSet<>();
        for (Path path : (Path[]) paths) {
            roots.add(path.toString().replaceFirst("^file:", "").replaceFirst("(/[^/=]+=[^/]*)*/?$", ""));
        }
        return Digest.of(roots);
    }

    private static String topics(Object source) {
        Object properties = CONSUMER_SETTINGS.ofAny(source);
        Set<String> topics = new TreeSet<>();
        Fields.find(SUBSCRIBER.ofAny(source), part -> part instanceof String || part instanceof Pattern)
                .forEach(topic -> topics.add(topic.toString()));
        if (topics.isEmpty() || !(properties instanceof Properties)) {
            return "";
        }
        String servers = ((Properties) properties).getProperty("bootstrap.servers", "");
        return Digest.of(topics, new TreeSet<>(Arrays.asList(servers.trim().split("\\s*,\\s*"))));
    }
}
