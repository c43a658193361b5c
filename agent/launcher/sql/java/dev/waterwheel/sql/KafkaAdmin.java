package dev.waterwheel.sql;

import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;

/**
 * Asks Kafka with a table's own login and client library, which may be shaded. It only reads metadata: it creates no topic, joins
 * no group and begins no transaction. What Kafka refuses is the cause of an ExecutionException.
 */
final class KafkaAdmin implements AutoCloseable {
    private static final String PROPERTIES = "properties.";
    private static final String PLAIN = "org.apache.kafka.";
    private static final String SHADED = "org.apache.flink.kafka.shaded." + PLAIN;
    private static final String ADMIN = "clients.admin.Admin";
    private static final String NO_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAA";

    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final String library =
            classes.getResource((SHADED + ADMIN).replace('.', '/') + ".class") != null ? SHADED : PLAIN;
    private final Object admin;

    /** Each question fails when it has had no answer for the timeout. */
    KafkaAdmin(Map<String, String> tableOptions, Duration timeout) throws ClassNotFoundException {
        Properties properties = new Properties();
        properties.putAll(clientProperties(tableOptions));
        properties.remove("retries"); // meant for the producer
        properties.put("request.timeout.ms", Long.toString(timeout.toMillis()));
        properties.put("default.api.timeout.ms", Long.toString(timeout.toMillis()));
        admin = Reflect.call(type(ADMIN), "create", properties);
    }

    static Map<String, String> clientProperties(Map<String, String> tableOptions) {
        Map<String, String> properties = new TreeMap<>();
        tableOptions.forEach((key, value) -> {
            if (key.startsWith(PROPERTIES)) {
                properties.put(key.substring(PROPERTIES.length()), value);
            }
        });
        return properties;
    }

    /** Whether a failure or one of its causes is, or extends, the exception with this simple name. */
    static boolean is(Throwable failure, String exception) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            for (Class<?> type = cause.getClass(); type != null; type = type.getSuperclass()) {
                if (type.getSimpleName().equals(exception)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Null: the cluster has no id. */
    String clusterId() throws ExecutionException, InterruptedException {
        return await(Reflect.call(admin, "describeCluster"), "clusterId");
    }

    /** The topics that a table names, or those that match its pattern now. */
    List<String> topicsOf(Map<String, String> tableOptions) throws ExecutionException, InterruptedException {
        String pattern = tableOptions.get("topic-pattern");
        if (pattern == null) {
            return named(tableOptions);
        }
        Set<String> all = await(Reflect.call(admin, "listTopics"), "names");
        return all.stream().filter(topic -> topic.matches(pattern)).sorted().collect(Collectors.toList());
    }

    private static List<String> named(Map<String, String> tableOptions) {
        Configuration options = Configuration.fromMap(tableOptions);
        return options.get(ConfigOptions.key("topic").stringType().asList().defaultValues());
    }

    /** The answer for each topic; {@link #topicId} reads it. */
    Map<String, Future<?>> describe(Collection<String> topics) {
        return Reflect.call(Reflect.call(admin, "describeTopics", new ArrayList<>(topics)), "topicNameValues");
    }

    List<Object> partitionsOf(Map<String, String> tableOptions)
            throws ExecutionException, InterruptedException, ReflectiveOperationException {
        Constructor<?> partition = type("common.TopicPartition").getConstructor(String.class, int.class);
        List<Object> all = new ArrayList<>();
        for (Map.Entry<String, Future<?>> topic :
                describe(topicsOf(tableOptions)).entrySet()) {
            for (Object one : Reflect.<List<?>>call(topic.getValue().get(), "partitions")) {
                all.add(partition.newInstance(topic.getKey(), Reflect.call(one, "partition")));
            }
        }
        return all;
    }

    /** Kafka's answer for each partition. Takes a method of its class OffsetSpec, with the arguments. */
    Map<Object, Object> offsets(List<Object> partitions, String which, Object... arguments)
            throws ExecutionException, InterruptedException, ClassNotFoundException {
        Object spec = Reflect.call(type("clients.admin.OffsetSpec"), which, arguments);
        Map<Object, Object> asked =
                partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec));
        return await(Reflect.call(admin, "listOffsets", asked), "all");
    }

    /** Null: the topic exists, but the broker is too old to give it an id. */
    static String topicId(Future<?> description) throws ExecutionException, InterruptedException {
        Object id = Reflect.call(description.get(), "topicId");
        return id == null || id.toString().equals(NO_TOPIC_ID) ? null : id.toString();
    }

    /** The broker's setting auto.create.topics.enable; null: it does not tell. */
    String createsTopics() throws ExecutionException, InterruptedException, ReflectiveOperationException {
        Collection<?> brokers = await(Reflect.call(admin, "describeCluster"), "nodes");
        Class<?> kind = type("common.config.ConfigResource$Type");
        Object broker = type("common.config.ConfigResource")
                .getConstructor(kind, String.class)
                .newInstance(
                        kind.getField("BROKER").get(null),
                        Reflect.call(brokers.iterator().next(), "idString"));
        Map<?, ?> settings = await(Reflect.call(admin, "describeConfigs", List.of(broker)), "all");
        Object setting = Reflect.call(settings.get(broker), "get", "auto.create.topics.enable");
        return setting == null ? null : Reflect.call(setting, "value");
    }

    @Override
    public void close() {
        Reflect.call(admin, "close", Duration.ZERO);
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return classes.loadClass(library + name);
    }

    private static <T> T await(Object result, String part) throws ExecutionException, InterruptedException {
        return Reflect.<Future<T>>call(result, part).get();
    }
}
