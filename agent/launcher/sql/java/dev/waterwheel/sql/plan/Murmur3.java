package dev.waterwheel.sql.plan;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** The 128-bit MurmurHash3, by which Flink turns a uid into an operator id, for uids of 32 ASCII characters. */
final class Murmur3 {
    private static final long C1 = 0x87c37b91114253d5L;
    private static final long C2 = 0x4cf5ad432745937fL;
    private static final long M1 = 0xff51afd7ed558ccdL;
    private static final long M2 = 0xc4ceb9fe1a85ec53L;
    private static final long N1 = 0x52dce729;
    private static final long N2 = 0x38495ab5;
    private static final int LENGTH = 32;

    /** The first eight characters of the text, "sql-old-". */
    private static final long PREFIX = 0x2d646c6f2d6c7173L;
    private static final long EACH_BYTE = 0x0101010101010101L;

    private Murmur3() {}

    static byte[] hash(String text) {
        ByteBuffer in = ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)).order(ByteOrder.LITTLE_ENDIAN);
        long h1 = 0;
        long h2 = 0;
        while (in.hasRemaining()) {
            h1 = first(h1, h2, in.getLong());
            h2 = second(h1, h2, in.getLong());
        }
        long sum = (h1 ^ LENGTH) + (h2 ^ LENGTH);
        long high = mix(sum + (h2 ^ LENGTH), M1, M2);
        long low = mix(sum, M1, M2) + high;
        return ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN).putLong(low).putLong(low + high).array();
    }

    /**
     * Finds a uid for an id that Flink generated. Flink's own way, a uid hash, does not restore the coordinator of a source,
     * which would then hand out its splits again.
     *
     * <p>Each step of the hash can be undone. So this tries some million first halves of the text, until the second half that
     * follows from it is printable.
     */
    static String textWithHash(byte[] hash) {
        ByteBuffer wanted = ByteBuffer.wrap(hash).order(ByteOrder.LITTLE_ENDIAN);
        long low = wanted.getLong();
        long high = wanted.getLong() - low;
        long sum = unmix(low - high);
        long second = unmix(high) - sum;
        long end1 = (sum - second) ^ LENGTH;
        long end2 = second ^ LENGTH;
        long rotated1 = (end1 - N1) * inverse(5);
        long mixed2 = Long.rotateRight((end2 - N2) * inverse(5) - end1, 31);
        long h1 = first(0, 0, PREFIX);
        long undo1 = inverse(C1);
        long undo2 = inverse(C2);
        for (long n = 0; ; n++) {
            long letters = (n & 0x0f0f0f0fL | (n & 0xf0f0f0f0L) << 28) + 'a' * EACH_BYTE;
            long h2 = second(h1, 0, letters);
            long third = Long.rotateRight((Long.rotateRight(rotated1 - h2, 27) ^ h1) * undo2, 31) * undo1;
            long fourth = Long.rotateRight((mixed2 ^ h2) * undo1, 33) * undo2;
            if (printable(third) && printable(fourth)) {
                ByteBuffer text = ByteBuffer.allocate(LENGTH).order(ByteOrder.LITTLE_ENDIAN);
                return new String(text.putLong(PREFIX).putLong(letters).putLong(third).putLong(fourth).array(), StandardCharsets.US_ASCII);
            }
        }
    }

    private static long first(long h1, long h2, long block) {
        return (Long.rotateLeft(h1 ^ Long.rotateLeft(block * C1, 31) * C2, 27) + h2) * 5 + N1;
    }

    private static long second(long h1, long h2, long block) {
        return (Long.rotateLeft(h2 ^ Long.rotateLeft(block * C2, 33) * C1, 31) + h1) * 5 + N2;
    }

    private static boolean printable(long bytes) {
        return ((bytes | bytes + EACH_BYTE | bytes - ' ' * EACH_BYTE) & 0x80 * EACH_BYTE) == 0;
    }

    private static long unmix(long mixed) {
        return mix(mixed, inverse(M2), inverse(M1));
    }

    private static long mix(long value, long factor1, long factor2) {
        long k = (value ^ value >>> 33) * factor1;
        k = (k ^ k >>> 33) * factor2;
        return k ^ k >>> 33;
    }

    private static long inverse(long odd) {
        return BigInteger.valueOf(odd).modInverse(BigInteger.ONE.shiftLeft(Long.SIZE)).longValue();
    }
}
