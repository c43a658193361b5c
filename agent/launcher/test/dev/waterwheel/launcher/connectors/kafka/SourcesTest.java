package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
}
