package dev.waterwheel.launcher.connectors.postgres.hooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogPositionTest {
    private static final long START = 96;

    /**
     * Each transaction has its id, the addresses of its records, and the start of its commit, which takes 8 bytes. The second begins
     * where the first ends, the third is older than both, and some records share an address.
     */
    private static final long[][] LOG = {
        {7, 104, 104, 104, 112}, {9, 120, 128}, {5, 80, 88, 136, 136, 144}, {10, 152, 160}
    };

    /** Gives each record's name, and the offset that a checkpoint would have after it or after a heartbeat. */
    private static void stream(Map<String, Object> saved, List<String> names, List<Map<String, Object>> offsets) {
        LogPosition position = new LogPosition();
        position.restore(saved);
        long start = Math.max((Long) saved.get("lsn_proc"), (Long) saved.get("lsn_commit"));
        position.noteSent(start);
        Map<String, Object> debezium = new HashMap<>(saved);
        debezium.keySet().retainAll(List.of("lsn", "lsn_proc", "lsn_commit", "txId"));
        Runnable heartbeat = () -> {
            Map<String, Object> offset = new HashMap<>(debezium);
            position.describe(offset);
            offset.put("given", names.size());
            offsets.add(offset);
        };
        heartbeat.run();
        for (long[] transaction : LOG) {
            long commit = transaction[transaction.length - 1];
            for (int i = 1; commit >= start && i < transaction.length - 1; i++) {
                position.noteChange(transaction[i], transaction[0]);
                debezium.putAll(Map.of("lsn", transaction[i], "lsn_proc", transaction[i], "txId", transaction[0]));
                if (position.admitRecord()) {
                    names.add(transaction[0] + "." + i);
                }
                heartbeat.run();
            }
            if (commit >= start) {
                position.noteCommit(commit + 8);
                heartbeat.run();
            }
        }
    }

    private static List<String> listRecordsAfter(Map<String, Object> saved) {
        List<String> names = new ArrayList<>();
        stream(saved, names, new ArrayList<>());
        return names;
    }

    private static void checkEachRestore(Map<String, Object> saved, List<String> wanted, int depth) {
        List<String> names = new ArrayList<>();
        List<Map<String, Object>> offsets = new ArrayList<>();
        stream(saved, names, offsets);
        assertEquals(wanted, names, "after " + saved);
        for (Map<String, Object> offset : depth == 0 ? List.<Map<String, Object>>of() : offsets) {
            checkEachRestore(offset, wanted.subList((Integer) offset.get("given"), wanted.size()), depth - 1);
        }
    }

    @Test
    void eachRecordComesOnceAfterAnyThreeRestores() {
        checkEachRestore(
                Map.of("lsn", 0L, "lsn_proc", START, "lsn_commit", START),
                List.of("7.1", "7.2", "7.3", "9.1", "5.1", "5.2", "5.3", "5.4", "10.1"),
                3);
    }

    @Test
    void aReleasedOffsetTellsAChangeFromTheCommitThatEndsAtIt() {
        assertEquals(
                "9.1",
                listRecordsAfter(Map.of("lsn", 104L, "lsn_proc", 120L, "lsn_commit", 120L, "txId", 7L))
                        .get(0));
        assertEquals(
                "5.1",
                listRecordsAfter(Map.of("lsn", 120L, "lsn_proc", 120L, "lsn_commit", 120L, "txId", 9L))
                        .get(0));
    }

    @Test
    void aChunkTakesOnlyWhatCommittedBeforeItsEnd() {
        LogPosition position = new LogPosition();
        position.endAt(Map.of("lsn", "144"));
        position.noteOwnCommit(128);
        position.noteChange(120, 9L);
        assertTrue(position.admitRecord());
        position.noteOwnCommit(144);
        position.noteChange(80, 5L);
        assertFalse(position.admitRecord());
    }
}
