package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.ASSIGN;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_PRODUCER;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.NEW_CONSUMER;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.NEW_PRODUCER;
import static dev.waterwheel.internals.KafkaMembers.POLL;

import dev.waterwheel.internals.Classes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes Kafka's clients, whose first use takes longer than the rest of a task's start. They get none of the job's
 * settings, and reach only a socket of this process that does not answer.
 */
final class KafkaClients {
    /** Connectors for SQL have the library in another package. */
    private static final String KAFKA = "org.apache.kafka.";

    private static final String CLIENTS = KAFKA + "clients.";

    /** Only an answer of a broker would load these, and some hundred classes with them. */
    private static final List<String> FOR_ANSWERS =
            List.of("common.protocol.Errors", "common.requests.AbstractRequest", "common.requests.AbstractResponse");

    private enum Kind {
        ADMIN,
        CONSUMER,
        PRODUCER
    }

    private KafkaClients() {}

    /** Does nothing unless the names have one of Kafka's classes. */
    static void rehearse(Collection<String> classNames, ClassLoader loader, boolean runsTasks) {
        String used = classNames.stream()
                .filter(name -> name.contains(CLIENTS))
                .findFirst()
                .orElse(null);
        if (used == null) {
            return;
        }
        String shading = used.substring(0, used.indexOf(CLIENTS));
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            for (Kind kind : runsTasks ? List.of(Kind.values()) : List.of(Kind.ADMIN)) {
                openAndClose(kind, shading, loader, "127.0.0.1:" + silent.getLocalPort());
            }
            for (String name : FOR_ANSWERS) {
                Classes.initialize(shading + KAFKA + name, loader);
            }
        } catch (Exception | LinkageError e) {
            LoggerFactory.getLogger(KafkaClients.class).info("Kafka's clients are loaded only at the job's start", e);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static void openAndClose(Kind kind, String shading, ClassLoader loader, String address) {
        String kafka = shading + KAFKA;
        Properties settings = new Properties();
        settings.setProperty("bootstrap.servers", address);
        settings.setProperty("client.id", "waterwheel-warm-up");
        settings.setProperty("request.timeout.ms", "200"); // a client that closes may wait so long
        if (kind == Kind.ADMIN) {
            CLOSE_ADMIN.call(CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(loader, shading), settings), Duration.ZERO);
        } else if (kind == Kind.CONSUMER) {
            settings.setProperty("group.id", "waterwheel-warm-up");
            settings.setProperty("enable.auto.commit", "false");
            settings.setProperty("key.deserializer", kafka + "common.serialization.ByteArrayDeserializer");
            settings.setProperty("value.deserializer", kafka + "common.serialization.ByteArrayDeserializer");
            Object consumer = NEW_CONSUMER.call(NEW_CONSUMER.ownerIn(loader, shading), settings);
            Object partition = NEW_PARTITION.call(NEW_PARTITION.ownerIn(loader, shading), "waterwheel-warm-up", 0);
            ASSIGN.call(consumer, List.of(partition));
            POLL.call(consumer, Duration.ofMillis(100));
            CLOSE_CONSUMER.call(consumer, Duration.ZERO);
        } else {
            settings.setProperty("enable.idempotence", "false"); // else it waits for an id
            settings.setProperty("key.serializer", kafka + "common.serialization.ByteArraySerializer");
            settings.setProperty("value.serializer", kafka + "common.serialization.ByteArraySerializer");
            CLOSE_PRODUCER.call(NEW_PRODUCER.call(NEW_PRODUCER.ownerIn(loader, shading), settings), Duration.ZERO);
        }
    }
}
