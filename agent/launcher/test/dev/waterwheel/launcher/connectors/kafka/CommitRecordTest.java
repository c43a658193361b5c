package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.core.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitRecordTest {
    private static final String SAVEPOINT = "/a/savepoints/t1-r1-0/savepoint-1";

    @TempDir
    java.nio.file.Path root;

    @Test
    void provesOnlyTheSameTransaction() {
        ofJob("a", null).add("sink", List.of(numbered(7)));
        CommitRecord later = new CommitRecord(root + "/a/t2/r5/checkpoints", null);

        assertTrue(later.has(numbered(7)));
        assertFalse(later.has(numbered(8)));
        assertFalse(later.has(new Transaction("other:9092", "orders-0-7", 40, (short) 1)));
        assertFalse(later.has(new Transaction("kafka:9092", "orders-1-7", 40, (short) 1)));
        assertFalse(later.has(new Transaction("kafka:9092", "orders-0-7", 41, (short) 1)));
        assertFalse(later.has(new Transaction("kafka:9092", "orders-0-7", 40, (short) 2)));
    }

    @Test
    void followsASnapshotToAnotherJob() throws IOException {
        ofJob("a", null).add("sink", List.of(numbered(7)));
        CommitRecord.export(new Path(root + SAVEPOINT), new Path(root + "/copy"));

        assertFalse(ofJob("b", null).has(numbered(7)));
        for (String snapshot : List.of(SAVEPOINT, "/a/t1/r1/checkpoints/0f/chk-7", "/copy", "/copy/_metadata")) {
            assertTrue(ofJob("b", root + snapshot).has(numbered(7)), snapshot);
        }
    }

    @Test
    void forgetsTheOldestFirst() {
        CommitRecord record = ofJob("a", null);
        record.add(
                "sink",
                IntStream.range(0, CommitRecord.MOST_LINES - 1) // the signature takes one line
                        .mapToObj(CommitRecordTest::numbered)
                        .collect(Collectors.toList()));
        record.add("sink", List.of(numbered(CommitRecord.MOST_LINES)));

        assertFalse(record.has(numbered(0)));
        assertTrue(record.has(numbered(1)));
        assertTrue(record.has(numbered(CommitRecord.MOST_LINES)));
    }

    @Test
    void readsTheStoredFormatButNoCutLine() throws IOException {
        Files.writeString(
                Files.createDirectories(root.resolve("a/commits")).resolve("fa291351-32e7-3ffe-a339-c840cec837f8"),
                "7 40 1\n8 40 1");

        assertTrue(ofJob("a", null).has(numbered(7)));
        assertFalse(ofJob("a", null).has(numbered(8)));
    }

    @Test
    void aFailedOrMissingStorageProvesNothingAndFailsNoTask() throws IOException {
        Files.writeString(root.resolve("a"), "not a directory");
        for (CommitRecord record : List.of(ofJob("a", null), new CommitRecord(null, null))) {
            record.add("sink", List.of(numbered(7)));
            assertFalse(record.has(numbered(7)));
        }
    }

    private CommitRecord ofJob(String uid, String origin) {
        return new CommitRecord(root + "/" + uid + "/t1/r1/checkpoints", origin);
    }

    private static Transaction numbered(int number) {
        return new Transaction("kafka:9092", "orders-0-" + number, 40, (short) 1);
    }
}
