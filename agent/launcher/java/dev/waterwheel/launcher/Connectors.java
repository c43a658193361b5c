package dev.waterwheel.launcher;

import java.lang.reflect.Method;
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
    private static final List<String> SERIALIZERS = List.of(
            "getSplitSerializer",
            "getEnumeratorCheckpointSerializer",
            "getWriterStateSerializer",
            "getCommittableSerializer");

    private Connectors() {}

    /** A digest of what a source's positions point into; empty if that is not known. */
    static String origin(Object source) {
        switch (source.getClass().getSimpleName()) {
            case "FileSource":
                return paths(Fields.get(source, "inputPaths"));
            case "KafkaSource":
                return topics(source);
            case "DataGeneratorSource":
                return origin(Objects.requireNonNullElse(Fields.get(source, "numberSource"), ""));
            case "NumberSequenceSource":
                return Digest.of(Fields.get(source, "from"), Fields.get(source, "to"));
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
        for (Method getter : connector.getClass().getMethods()) {
            if (SERIALIZERS.contains(getter.getName()) && getter.trySetAccessible()) {
                try {
                    versions.put(
                            getter.getName(), ((SimpleVersionedSerializer<?>) getter.invoke(connector)).getVersion());
                } catch (ReflectiveOperationException | RuntimeException e) {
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
        Object properties = Fields.get(source, "props");
        Set<String> topics = new TreeSet<>();
        Fields.find(Fields.get(source, "subscriber"), part -> part instanceof String || part instanceof Pattern)
                .forEach(topic -> topics.add(topic.toString()));
        if (topics.isEmpty() || !(properties instanceof Properties)) {
            return "";
        }
        String servers = ((Properties) properties).getProperty("bootstrap.servers", "");
        return Digest.of(topics, new TreeSet<>(Arrays.asList(servers.trim().split("\\s*,\\s*"))));
    }
}
