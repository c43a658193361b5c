package dev.waterwheel.sql.connectors.kafka;

import dev.waterwheel.sql.script.Background;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Tells whether two addresses lead to the same data. The id of the cluster does not prove that alone: common images of Kafka give
 * each cluster the same one. It is stored as JSON, so fields are only added.
 */
public final class KafkaIdentity {
    public String cluster;

    /** The id of each topic of the table, by its name. A topic that is missing, hidden from the login or without id is left out. */
    public Map<String, String> topics = new TreeMap<>();

    /** Null: not known within the limit. It finds Kafka's client through the thread's class loader, and never throws. */
    public static KafkaIdentity ask(Map<String, String> tableOptions, Duration limit) {
        return Background.within(limit, () -> read(tableOptions, limit));
    }

    private static KafkaIdentity read(Map<String, String> tableOptions, Duration limit) throws Exception {
        try (KafkaAdmin kafka = new KafkaAdmin(tableOptions, limit)) {
            KafkaIdentity identity = new KafkaIdentity();
            identity.cluster = kafka.clusterId();
            for (Map.Entry<String, Future<?>> topic :
                    kafka.describe(kafka.topicsOf(tableOptions)).entrySet()) {
                String id = idOrNull(topic.getValue());
                if (id != null) {
                    identity.topics.put(topic.getKey(), id);
                }
            }
            return identity.cluster == null ? null : identity;
        }
    }

    private static String idOrNull(Future<?> description) throws ExecutionException, InterruptedException {
        try {
            return KafkaAdmin.topicId(description);
        } catch (ExecutionException e) {
            if (KafkaAdmin.is(e, "UnknownTopicOrPartitionException")
                    || KafkaAdmin.is(e, "TopicAuthorizationException")) {
                return null;
            }
            throw e;
        }
    }
}
