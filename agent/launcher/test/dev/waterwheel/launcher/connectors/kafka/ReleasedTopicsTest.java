package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The launcher of release 744d0ad6 wrote topics-744d0ad6. The topic orders was created again after checkpoint 7. */
class ReleasedTopicsTest {
    private static final String CLICKS = Digest.of("kafka:9092", "clicks");
    private static final String ORDERS = Digest.of("kafka:9092", "orders");

    @Test
    void offsetsWithoutARecordAreStillKnown() throws IOException {
        assertEquals(2, readNotes().nextRecord(CLICKS, 0, 2));
        assertEquals(6, readNotes().nextRecord(CLICKS, 0, 3));
        assertEquals(5_000_000_002L, readNotes().nextRecord(CLICKS, 11, 5_000_000_000L));
    }

    @Test
    void anotherIdIsANewTopic() throws IOException {
        assertFalse(readNotes().noteId(CLICKS, "Xq3vT0bKQ9mYc1LrW8dE2g", 1));
        assertTrue(readNotes().noteId(CLICKS, "another", 1));
    }

    @Test
    void anOlderCheckpointHasTheOffsetsOfTheEarlierTopic() throws IOException {
        assertTrue(readNotes().noteId(ORDERS, "p7HnZ4sAR2uJf6VxB0kC5w", 7));
        assertFalse(readNotes().noteId(ORDERS, "p7HnZ4sAR2uJf6VxB0kC5w", 8));
    }

    private TopicNotes readNotes() {
        return new TopicNotes(getClass().getResource("topics-744d0ad6") + "/t1/r2/checkpoints");
    }
}
