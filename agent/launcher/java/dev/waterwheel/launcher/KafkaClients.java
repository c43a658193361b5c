package dev.waterwheel.launcher;

import java.io.IOException;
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
    private static final String CLIENTS = "org.apache.kafka.clients.";

    /** Only an answer of a broker would load these, and some hundred classes with them. */
    private static final List<String> FOR_ANSWERS =
            List.of("common.protocol.Errors", "common.requests.AbstractRequest", "common.requests.AbstractResponse");

    enum Kind {
        ADMIN,
        CONSUMER,
        PRODUCER
    }

    private KafkaClients() {}

    /** Does nothing unless the names have one of Kafka's classes. */
    static void rehearse(Collection<String> classNames, ClassLoader loader, List<Kind> kinds) {
        String used = classNames.stream()
                .filter(name -> name.contains(CLIENTS))
                .findFirst()
                .orElse(null);
        if (used == null) {
            return;
        }
        String kafka = used.substring(0, used.indexOf(CLIENTS)) + "org.apache.kafka.";
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            for (Kind kind : kinds) {
                openAndClose(kind, kafka, loader, "127.0.0.1:" + silent.getLocalPort());
            }
            for (String name : FOR_ANSWERS) {
                Class.forName(kafka + name, true, loader);
            }
        } catch (IOException | ReflectiveOperationException | LinkageError e) {
            LoggerFactory.getLogger(KafkaClients.class).info("Kafka's clients are loaded only at the job's start", e);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    private static void openAndClose(Kind kind, String kafka, ClassLoader loader, String address)
            throws ReflectiveOperationException {
        Properties settings = new Properties();
        settings.setProperty("bootstrap.servers", address);
        settings.setProperty("client.id", "waterwheel-warm-up");
        settings.setProperty("request.timeout.ms", "200"); // a client that closes may wait so long
        Class<?> type;
        Object client;
        if (kind == Kind.ADMIN) {
            type = loader.loadClass(kafka + "clients.admin.AdminClient");
            client = type.getMethod("create", Properties.class).invoke(null, settings);
        } else if (kind == Kind.CONSUMER) {
            settings.setProperty("group.id", "waterwheel-warm-up");
            settings.setProperty("enable.auto.commit", "false");
            settings.setProperty("key.deserializer", kafka + "common.serialization.ByteArrayDeserializer");
            settings.setProperty("value.deserializer", kafka + "common.serialization.ByteArrayDeserializer");
            type = loader.loadClass(kafka + "clients.consumer.KafkaConsumer");
            client = type.getConstructor(Properties.class).newInstance(settings);
            Object partition = loader.loadClass(kafka + "common.TopicPartition")
                    .getConstructor(String.class, int.class)
                    .newInstance("waterwheel-warm-up", 0);
            type.getMethod("assign", Collection.class).invoke(client, List.of(partition));
            type.getMethod("poll", Duration.class).invoke(client, Duration.ofMillis(100));
        } else {
            settings.setProperty("enable.idempotence", "false"); // else it waits for an id
            settings.setProperty("key.serializer", kafka + "common.serialization.ByteArraySerializer");
            settings.setProperty("value.serializer", kafka + "common.serialization.ByteArraySerializer");
            type = loader.loadClass(kafka + "clients.producer.KafkaProducer");
            client = type.getConstructor(Properties.class).newInstance(settings);
        }
        type.getMethod("close", Duration.class).invoke(client, Duration.ZERO);
    }
}
