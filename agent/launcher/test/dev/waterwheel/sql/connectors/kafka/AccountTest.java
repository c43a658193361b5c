package dev.waterwheel.sql.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AccountTest {
    @Test
    void onlyAGapBelowTheFirstOffsetIsSkipped() {
        Account account = new Account(10, 31);
        LongStream.of(10, 11, 20, 22).forEach(account::count);
        Account asked = account.copy();
        account.count(30);
        account.settle(asked, 20);
        assertFalse(account.isClosed(), "Kafka was asked before the last gap");

        Account restored = Account.behind(account.appendedTo(new byte[] {1, 2, 3}));
        restored.settle(restored.copy(), 20);
        assertEquals(List.of(5L, 8L, true), List.of(restored.read, restored.skipped, restored.isClosed()));
    }

    @Test
    void aSplitOfPlainFlinkHasNone() {
        assertNull(Account.behind(new byte[100]));
    }
}
