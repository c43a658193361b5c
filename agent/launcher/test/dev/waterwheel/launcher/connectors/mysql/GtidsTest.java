package dev.waterwheel.launcher.connectors.mysql;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class GtidsTest {
    @Test
    void transactionsBeforeTheFirstSavedOneAreNoGap() {
        Gtids saved = new Gtids("A:50-80:90-95,\nb:tag:7");
        for (String purged : List.of("", "a:1-20", "a:1-80", "b:tag:1-7", "c:1-9")) {
            assertFalse(saved.lacksLaterOf(new Gtids(purged)), purged);
        }
        for (String purged : List.of("a:1-81", "a:1-95", "a:1-20:96", "b:1-3:tag:1-8")) {
            assertTrue(saved.lacksLaterOf(new Gtids(purged)), purged);
        }
        assertFalse(saved.namesEachServerOf(new Gtids("a:1,c:1-9")));
    }
}
