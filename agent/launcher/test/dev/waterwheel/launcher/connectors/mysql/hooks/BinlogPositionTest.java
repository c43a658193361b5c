package dev.waterwheel.launcher.connectors.mysql.hooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BinlogPositionTest {
    private static final Map<String, Object> AMID_A_ROW =
            Map.of("file", "log.2", "pos", 900L, "gtids", "a:1-7", "event", 2L, "row", 1L, "half_row", 1L);

    private final BinlogPosition position = new BinlogPosition();

    private Map<String, Object> describe(Map<String, Object> ofDebezium) {
        Map<String, Object> offset = new HashMap<>(ofDebezium);
        position.describe(offset);
        return offset;
    }

    private void readUpToTheRows() {
        position.noteBegin();
        position.noteEventEnd();
        position.noteEventEnd();
    }

    @Test
    void thePositionStandsStillWhileTheSavedPartIsReadAgain() {
        position.restore(AMID_A_ROW);
        position.noteFile();
        assertEquals(AMID_A_ROW, describe(Map.of("file", "log.1", "pos", 4L, "gtids", "a:1-8")));
        readUpToTheRows();
        position.noteRow(1);
        assertFalse(position.admitRecord(false));
        assertEquals(AMID_A_ROW, describe(Map.of("file", "log.2", "pos", 900L, "event", 2L, "row", 2)));

        assertTrue(position.admitRecord(true));
        assertEquals(
                Map.of("file", "log.2", "pos", 900L, "gtids", "a:1-7", "event", 2L, "row", 2L),
                describe(Map.of("file", "log.2", "pos", 900L, "event", 2L)));
        position.noteCommit();
        Map<String, Object> next = Map.of("file", "log.2", "pos", 2000L, "gtids", "a:1-8");
        assertEquals(next, describe(next));
    }

    @Test
    void anEventWithoutAnAddressDoesNotLeadBackToTheStartOfTheFile() {
        Map<String, Object> start = describe(Map.of("file", "log.2", "pos", 900L));
        assertEquals(start, describe(Map.of("file", "log.2", "pos", 0L)));
    }

    @Test
    void aTransactionThatFollowsOneWithoutAnEndIsNew() {
        for (int transaction = 0; transaction < 2; transaction++) {
            readUpToTheRows();
            assertTrue(position.admitRecord(true));
        }
    }

    @Test
    void aTruncateStaysInEachLaterOffset() {
        position.noteTruncate("shop.a\"}b");
        describe(Map.of("file", "log.2", "pos", 900L));
        assertEquals(
                Map.of("file", "log.2", "pos", 2000L, "truncated", "shop.a??b", "truncated_at", "log.2:900"),
                describe(Map.of("file", "log.2", "pos", 2000L)));
    }
}
