package dev.waterwheel.sql.connectors.kafka;

import dev.waterwheel.sql.connectors.Background;
import dev.waterwheel.sql.connectors.Identity;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Asks Kafka for the ids of its cluster and of a table's topics. */
public final class KafkaIdentity {
    private KafkaIdentity() {}

    /** Null: not known within the limit. It finds Kafka's client through the thread's class loader, and never throws. */
    public static Identity ask(Map<String, String> tableOptions, Duration limit) {
        return Background.within(limit, () -> read(tableOptions, limit));
    }

    private static Identity read(Map<String, String> tableOptions, Duration limit) throws Exception {
        try (KafkaAdmin kafka = new KafkaAdmin(tableOptions, limit)) {
            Identity identity = new Identity();
            identity.cluster = kafka.clusterId();
            for (Map.Entry<String, Future<?>> topic :
                    kafka.describe(kafka.topicsOf(tableOptions)).entrySet()) {
                String id = idOrNull(topic.getValue());
                if (id != null) {
                    identity.parts.put(topic.getKey(), id);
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
