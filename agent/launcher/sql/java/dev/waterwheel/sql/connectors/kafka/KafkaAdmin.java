package dev.waterwheel.sql.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.ALL_CONFIGS;
import static dev.waterwheel.internals.KafkaMembers.ALL_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.BROKERS;
import static dev.waterwheel.internals.KafkaMembers.BROKER_ID;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CLUSTER_ID;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBED_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_CLUSTER;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_CONFIGS;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.EACH_TOPIC;
import static dev.waterwheel.internals.KafkaMembers.LIST_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.LIST_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.NEW_RESOURCE;
import static dev.waterwheel.internals.KafkaMembers.OF_BROKER;
import static dev.waterwheel.internals.KafkaMembers.OF_TOPIC;
import static dev.waterwheel.internals.KafkaMembers.PARTITIONS;
import static dev.waterwheel.internals.KafkaMembers.SETTING;
import static dev.waterwheel.internals.KafkaMembers.SETTING_VALUE;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_ID;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_NAMES;

import dev.waterwheel.internals.DeclaredMethod;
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
    private static final String NO_TOPIC_ID = "AAAAAAAAAAAAAAAAAAAAAA";

    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final Object admin;

    /** Each question fails when it has had no answer for the timeout. */
    KafkaAdmin(Map<String, String> tableOptions, Duration timeout) {
        Properties properties = new Properties();
        properties.putAll(clientProperties(tableOptions));
        properties.remove("retries"); // meant for the producer
        properties.put("request.timeout.ms", Long.toString(timeout.toMillis()));
        properties.put("default.api.timeout.ms", Long.toString(timeout.toMillis()));
        admin = CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), properties);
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
        return await(DESCRIBE_CLUSTER.call(admin), CLUSTER_ID);
    }

    /** The topics that a table names, or those that match its pattern now. */
    List<String> topicsOf(Map<String, String> tableOptions) throws ExecutionException, InterruptedException {
        String pattern = tableOptions.get("topic-pattern");
        if (pattern == null) {
            return named(tableOptions);
        }
        Set<String> all = await(LIST_TOPICS.call(admin), TOPIC_NAMES);
        return all.stream().filter(topic -> topic.matches(pattern)).sorted().collect(Collectors.toList());
    }

    private static List<String> named(Map<String, String> tableOptions) {
        Configuration options = Configuration.fromMap(tableOptions);
        return options.get(ConfigOptions.key("topic").stringType().asList().defaultValues());
    }

    /** The answer for each topic; {@link #topicId} reads it. */
    Map<String, Future<?>> describe(Collection<String> topics) {
        return EACH_TOPIC.call(DESCRIBE_TOPICS.call(admin, new ArrayList<>(topics)));
    }

    List<Object> partitionsOf(Map<String, String> tableOptions) throws ExecutionException, InterruptedException {
        Class<?> partition = NEW_PARTITION.ownerIn(classes);
        List<Object> all = new ArrayList<>();
        for (Map.Entry<String, Future<?>> topic :
                describe(topicsOf(tableOptions)).entrySet()) {
            for (Object one : PARTITIONS.<List<?>>call(topic.getValue().get())) {
                all.add(NEW_PARTITION.call(partition, topic.getKey(), DESCRIBED_PARTITION.call(one)));
            }
        }
        return all;
    }

    /** Kafka's answer for each partition. Takes a method of its class OffsetSpec, with the arguments. */
    Map<Object, Object> offsets(List<Object> partitions, DeclaredMethod which, Object... arguments)
            throws ExecutionException, InterruptedException {
        Object spec = which.call(which.ownerIn(classes), arguments);
        Map<Object, Object> asked =
                partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> spec));
        return await(LIST_OFFSETS.call(admin, asked), ALL_OFFSETS);
    }

    /** Null: the topic exists, but the broker is too old to give it an id. */
    static String topicId(Future<?> description) throws ExecutionException, InterruptedException {
        Object id = TOPIC_ID.call(description.get());
        return id == null || id.toString().equals(NO_TOPIC_ID) ? null : id.toString();
    }

    /** The broker's setting auto.create.topics.enable; null: it does not tell. */
    String createsTopics() throws ExecutionException, InterruptedException {
        Collection<?> brokers = await(DESCRIBE_CLUSTER.call(admin), BROKERS);
        Object broker = NEW_RESOURCE.call(
                NEW_RESOURCE.ownerIn(classes),
                OF_BROKER.get(OF_BROKER.ownerIn(classes)),
                BROKER_ID.call(brokers.iterator().next()));
        Map<?, ?> settings = await(DESCRIBE_CONFIGS.call(admin, List.of(broker)), ALL_CONFIGS);
        Object setting = SETTING.call(settings.get(broker), "auto.create.topics.enable");
        return setting == null ? null : SETTING_VALUE.call(setting);
    }

    /** Null: the login may not ask. */
    Boolean compactsAny(List<String> topics) throws InterruptedException {
        Object kind = OF_TOPIC.get(OF_TOPIC.ownerIn(classes));
        List<Object> asked = new ArrayList<>();
        topics.forEach(topic -> asked.add(NEW_RESOURCE.call(NEW_RESOURCE.ownerIn(classes), kind, topic)));
        try {
            Map<?, ?> all = await(DESCRIBE_CONFIGS.call(admin, asked), ALL_CONFIGS);
            return all.values().stream()
                    .anyMatch(settings -> SETTING_VALUE
                            .<String>call(SETTING.<Object>call(settings, "cleanup.policy"))
                            .contains("compact"));
        } catch (ExecutionException e) {
            return null;
        }
    }

    @Override
    public void close() {
        CLOSE_ADMIN.call(admin, Duration.ZERO);
    }

    private static <T> T await(Object result, DeclaredMethod part) throws ExecutionException, InterruptedException {
        return part.<Future<T>>call(result).get();
    }
}
