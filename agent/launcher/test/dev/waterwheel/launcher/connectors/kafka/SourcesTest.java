package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Restore;
import dev.waterwheel.launcher.connectors.cdc.Gtids;
import dev.waterwheel.launcher.connectors.cdc.LogSource;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourcesTest {
    private static ByteBuffer split(int version, int partition, long offset) {
        return ByteBuffer.allocate(35)
                .putInt(version)
                .putInt(27)
                .putShort((short) 5)
                .put("beats".getBytes(StandardCharsets.UTF_8))
                .putInt(partition)
                .putLong(offset)
                .putLong(Long.MIN_VALUE)
                .flip();
    }

    @Test
    void aSplitThatHasReadNothingHasNoPosition() throws IOException {
        assertEquals(Map.of("beats", Map.of(1, 7L)), TopicSource.positions(List.of(split(0, 0, -2), split(0, 1, 7))));
    }

    @Test
    void aSplitOfAnotherFormatIsNotGuessed() {
        assertThrows(IOException.class, () -> TopicSource.positions(List.of(split(1, 0, 7))));
    }

    @Test
    void aPositionAtTheFirstRecordOrAtTheEndIsNoGap() {
        TopicSource.Gap gap = new TopicSource.Gap();
        gap.add("whole", 0, 4, 4, 9);
        gap.add("whole", 1, 9, 4, 9);
        gap.add("cut", 0, 1, 4, 6);
        gap.add("shorter", 0, 50, 0, 0);
        assertEquals(List.of(Set.of("cut", "shorter"), true, 2L), List.of(gap.topics, gap.isShorter, gap.left));
    }

    private static List<Object> counted(long first, long end, Producers producers) {
        TopicSource.Gap gap = new TopicSource.Gap();
        gap.count(2, first, end, producers);
        return List.of(gap.deleted, gap.hasRecord);
    }

    @Test
    void deletedOffsetsProveAGapOnlyIfMarkersCannotExplainThem() {
        assertEquals(List.of(0L, false), counted(3, 3, new Producers(1, 1)));
        assertEquals(List.of(1L, false), counted(3, 9, new Producers(1, 1)));
        assertEquals(List.of(3L, false), counted(5, 5, new Producers(3, 3)));
        assertEquals(List.of(1L, false), counted(3, 3, Producers.NOT_KNOWN));
        assertEquals(List.of(1L, true), counted(3, 3, new Producers(1, 0)));
        assertEquals(List.of(2L, true), counted(4, 4, new Producers(1, 1)));
    }

    @Test
    void aNewTopicIsFoundUntilTheAgentKnowsAndFromEachOlderSnapshot(@TempDir Path job) throws IOException {
        Files.writeString(
                job.resolve("topics.json"),
                "{'topics':{'k':{'id':'old','createdAfter':-1,'empty':{'0':[3,6]}}}}".replace('\'', '"'));
        String checkpoints = job.toUri() + "t1/r2/checkpoints";
        TopicNotes notes = new TopicNotes(checkpoints);
        assertEquals(List.of(2L, 6L), List.of(notes.nextRecord("k", 0, 2), notes.nextRecord("k", 0, 3)));
        assertFalse(notes.noteId("k", "old", 5));
        assertTrue(notes.noteId("k", "new", 7));
        assertTrue(notes.noteId("k", "new", 7), "for a second reader");
        assertEquals(3, notes.nextRecord("k", 0, 3));
        notes.save();
        assertTrue(new TopicNotes(checkpoints).noteId("k", "new", 8));
        notes.noteReport();
        notes.save();
        assertFalse(new TopicNotes(checkpoints).noteId("k", "new", 8));
        assertTrue(new TopicNotes(checkpoints).noteId("k", "new", 6));
    }

    @Test
    void aNewTopicDoesNotHoldBackTheNotesOfOthers(@TempDir Path job) throws IOException {
        String checkpoints = job.toUri() + "t1/r2/checkpoints";
        TopicNotes notes = new TopicNotes(checkpoints);
        notes.noteId("created", "old", 1);
        notes.noteId("created", "new", 2);
        notes.noteEmpty("marked", 0, 3, 6);
        notes.save();
        assertEquals(6, new TopicNotes(checkpoints).nextRecord("marked", 0, 3));
        assertTrue(new TopicNotes(checkpoints).noteId("created", "new", 3));
    }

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

    /** Its system lacks each position, and at first refuses the login. */
    private static final class Refusing extends AskedSource {
        private boolean refuses = true;
        private int position;

        @Override
        public boolean isAskedFirst() {
            return false;
        }

        @Override
        public Object positionIn(OperatorState state) {
            return position;
        }

        @Override
        public void ask(Restore restore, ClassLoader classes) throws SQLException {
            if (refuses) {
                throw new SQLException("wrong password", "28P01");
            }
            tellLostPosition("SlotLost", "slot", 0, 1, 0);
        }
    }

    @Test
    void aSecondAnswerProvesAGapOnlyIfTheJobHasNotReadOn() {
        Map.of(0, "SlotLost", 1, "LateAnswer").forEach((position, cause) -> {
            Refusing source = new Refusing();
            source.tryAsking(new Restore(null, 1, true), null, null);
            assertEquals("NoAccess", source.facts().get("unknown"));
            source.refuses = false;
            source.position = position;
            source.tryAsking(source.unanswered(), null, null);
            assertEquals("", source.facts().get("unknown"));
            assertEquals(cause, ((Map<?, ?>) source.facts().get("gap")).get("cause"));
        });
    }

    @Test
    void theOffsetOfChangeCaptureIsFoundInBothKindsOfState() {
        String ofFunction = "{\"sourcePartition\":{\"server\":\"s\"},\"sourceOffset\":{\"lsn_proc\":5,\"lsn\":27}}";
        String ofSplit = "\0\fstream-split\0\0\1\0\30{\"lsn\":\"28\",\"txId\":\"3\"}\1\0\14{\"lsn\":\"-1\"}";
        assertEquals("27", LogSource.valueOf("lsn", LogSource.offsetIn(ofFunction)));
        assertEquals("28", LogSource.valueOf("lsn", LogSource.offsetIn(ofSplit)));
        assertEquals("", LogSource.offsetIn("\0\10orders:0{\"lsn\":\"28\"}"));
    }
}
