package dev.waterwheel.sql.connectors.kafka;

import dev.waterwheel.sql.connectors.Tally;
import java.nio.ByteBuffer;

/**
 * How far a replay has come in one partition. It is saved behind the partition's split, where Kafka's connector does not look, so
 * it goes wherever the position goes.
 */
final class Account extends Tally {
    private static final long MARK = 0x5757_5245_504c_4131L;
    private static final int BYTES = 8 * Long.BYTES;

    long next;
    /** Of the partition when the replay began. */
    final long end;

    /** Offsets that the reader has passed without a record. Marks of transactions and compaction leave such gaps too. */
    long doubted;

    long watermark = Long.MIN_VALUE;

    private long doubtedFrom;

    Account(long from, long end) {
        next = from;
        this.end = end;
    }

    boolean isClosed() {
        return next >= end && doubted == 0;
    }

    void count(long offset) {
        if (next < end && offset >= next) {
            passTo(offset);
            read += offset < end ? 1 : 0;
            next++;
        }
    }

    /** The partition has no record from the position up to an offset. */
    void passTo(long offset) {
        doubtedFrom = doubted == 0 ? next : doubtedFrom;
        doubted += offset - next;
        next = offset;
    }

    /** Takes the partition's first offset, and this account as it was before Kafka was asked for that. */
    void settle(Account asked, long first) {
        if (asked.doubted > 0) {
            skipped += Math.max(0, Math.min(asked.doubted, first - doubtedFrom));
            doubted -= asked.doubted;
            doubtedFrom = asked.next;
        }
    }

    Account copy() {
        return behind(appendedTo(new byte[0]));
    }

    byte[] appendedTo(byte[] split) {
        ByteBuffer all = ByteBuffer.allocate(split.length + BYTES).put(split);
        all.asLongBuffer().put(new long[] {next, end, read, skipped, doubted, doubtedFrom, watermark, MARK});
        return all.array();
    }

    /** Null: the split has none. */
    static Account behind(byte[] split) {
        if (split.length < BYTES || ByteBuffer.wrap(split).getLong(split.length - Long.BYTES) != MARK) {
            return null;
        }
        ByteBuffer saved = ByteBuffer.wrap(split, split.length - BYTES, BYTES);
        Account account = new Account(saved.getLong(), saved.getLong());
        account.read = saved.getLong();
        account.skipped = saved.getLong();
        account.doubted = saved.getLong();
        account.doubtedFrom = saved.getLong();
        account.watermark = saved.getLong();
        return account;
    }
}
