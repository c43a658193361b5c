package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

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
        assertEquals(List.of(Set.of("cut", "shorter"), 3L, 2L), List.of(gap.topics, gap.deleted, gap.left));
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
