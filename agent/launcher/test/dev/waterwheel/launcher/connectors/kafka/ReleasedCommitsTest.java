package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The launcher of release 744d0ad6 wrote commits-744d0ad6: the record of a job with two tasks, and that of a snapshot's copy. */
class ReleasedCommitsTest {
    private final String released = getClass().getResource("commits-744d0ad6").toString();

    @Test
    void theRecordOfAJobProvesItsCommits() {
        assertProvesTheCommits(new CommitRecord(released + "/job/t1/r2/checkpoints", null));
    }

    @Test
    void theCopyOfASnapshotProvesThemToAnotherJob() {
        assertProvesTheCommits(new CommitRecord(null, released + "/copy"));
    }

    private static void assertProvesTheCommits(CommitRecord record) {
        assertTrue(record.has(new Transaction("kafka:9092", "orders-0-7", 40, (short) 1)));
        assertTrue(record.has(new Transaction("kafka:9092", "orders-0-8", 41, (short) 2)));
        assertTrue(record.has(new Transaction("kafka:9092", "orders-1-7", 5_000_000_000L, (short) 0)));
        assertFalse(record.has(new Transaction("kafka:9092", "orders-1-8", 41, (short) 2)));
    }
}
