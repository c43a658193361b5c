package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses the classes of Kafka's client, which turns a coordinator's epoch of -1 into an empty one. */
class ProducersTest {
    private static final String ADMIN = "org.apache.kafka.clients.admin.";
    private static final OptionalInt NO_EPOCH = OptionalInt.empty();
    private static final OptionalLong NO_TRANSACTION = OptionalLong.empty();

    private URLClassLoader client;

    @BeforeEach
    void openClient() throws IOException {
        client = new URLClassLoader(
                new URL[] {Path.of(System.getProperty("kafka.client")).toUri().toURL()});
    }

    @AfterEach
    void closeClient() throws IOException {
        client.close();
    }

    @Test
    void withoutAnyEpochEachProducerMayHaveWrittenMarkers() throws ReflectiveOperationException {
        Producers producers = described(producer(NO_EPOCH, NO_TRANSACTION), producer(NO_EPOCH, OptionalLong.of(7)));

        assertEquals(4, producers.mostMarkers());
        assertFalse(described(producer(NO_EPOCH, NO_TRANSACTION)).haveAllEnded());
    }

    @Test
    void aBrokerThatTellsEpochsShowsWhichProducersHaveEnded() throws ReflectiveOperationException {
        Object ended = producer(OptionalInt.of(0), NO_TRANSACTION);
        Object open = producer(OptionalInt.of(0), OptionalLong.of(7));

        assertEquals(
                1, described(ended, open, producer(NO_EPOCH, NO_TRANSACTION)).mostMarkers());
        assertTrue(described(ended).haveAllEnded());
    }

    private Object producer(OptionalInt coordinator, OptionalLong transaction) throws ReflectiveOperationException {
        return client.loadClass(ADMIN + "ProducerState")
                .getConstructors()[0]
                .newInstance(40L, 0, 0, 0L, coordinator, transaction);
    }

    private Producers described(Object... producers) throws ReflectiveOperationException {
        return Producers.of(client.loadClass(ADMIN + "DescribeProducersResult$PartitionProducerState")
                .getConstructor(List.class)
                .newInstance(List.of(producers)));
    }
}
