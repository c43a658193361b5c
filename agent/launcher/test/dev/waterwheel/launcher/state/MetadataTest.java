package dev.waterwheel.launcher.state;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.junit.jupiter.api.Test;

/** What is no damage of the file. */
class MetadataTest {
    @Test
    void aStorageThatFails() {
        isNoDamage(
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        throw new EOFException("the connection was closed");
                    }
                },
                0);
    }

    @Test
    void aStorageThatGivesLessThanTheFileHas() {
        isNoDamage(headOfFormat(4), 100);
    }

    @Test
    void theFormatOfALaterFlink() {
        isNoDamage(headOfFormat(42), 8);
    }

    private static InputStream headOfFormat(int version) {
        return new ByteArrayInputStream(ByteBuffer.allocate(8)
                .putInt(Checkpoints.HEADER_MAGIC_NUMBER)
                .putInt(version)
                .array());
    }

    private void isNoDamage(InputStream in, long size) {
        Exception thrown = assertThrows(
                Exception.class,
                () -> Metadata.parse(in, size, "file:/chk-1", getClass().getClassLoader()));
        assertFalse(thrown instanceof DamagedSnapshot, thrown::toString);
    }
}
