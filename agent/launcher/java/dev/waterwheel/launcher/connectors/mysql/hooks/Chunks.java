package dev.waterwheel.launcher.connectors.mysql.hooks;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A chunk of the first read is a query, and the changes between two addresses of the log. MySQL logs a transaction before queries see
 * it, so a change just before the first address is in neither. The chunk therefore takes an address that is a second old. Its table
 * needs a key, by which a change that the query has seen counts once. Ids of transactions do not have the fault.
 */
public final class Chunks {
    /** Nothing that the login may ask tells whether a logged transaction has committed. */
    private static final Duration COMMIT_TAKES = Duration.ofSeconds(1);

    /** An older address would make the chunk read much of the log. */
    private static final Duration OLDEST = Duration.ofSeconds(10);

    /** By the host and the port of each server, the oldest first. */
    private static final Map<String, Deque<Mark>> MARKS = new HashMap<>();

    /** One thread reads a chunk. */
    private static final ThreadLocal<Mark> START = new ThreadLocal<>();

    private static final class Mark {
        final long time = System.nanoTime();
        final Object offset;

        Mark(Object offset) {
            this.offset = offset;
        }

        long measureWait(Duration age) {
            return time + age.toNanos() - System.nanoTime();
        }
    }

    private Chunks() {}

    public static void noteStart(Object offset, String gtids) {
        START.set(gtids == null || gtids.isEmpty() ? new Mark(offset) : null);
    }

    /** Comes before the query. It waits only if no chunk has been read in the last seconds. */
    public static void awaitCommits(String host, int port, Collection<?> key) throws InterruptedException {
        if (START.get() == null || key.isEmpty()) {
            START.remove();
            return;
        }
        START.set(findSettled(host + ":" + port, START.get()));
        TimeUnit.NANOSECONDS.sleep(START.get().measureWait(COMMIT_TAKES));
    }

    /** Returns the newest mark that is old enough, or else the oldest. */
    private static synchronized Mark findSettled(String server, Mark newest) {
        Deque<Mark> marks = MARKS.computeIfAbsent(server, absent -> new ArrayDeque<>());
        marks.removeIf(mark -> mark.measureWait(OLDEST) < 0);
        marks.add(newest);
        Mark settled = marks.remove();
        while (!marks.isEmpty() && marks.element().measureWait(COMMIT_TAKES) <= 0) {
            settled = marks.remove();
        }
        marks.addFirst(settled);
        return settled;
    }

    /**
     * A reader that has read one chunk never gets the changes of another: it stays stopped, or its old listener stops it. After a restore
     * two chunks can wait. The second then stays in the queue, so the source closes the reader and makes a new one.
     */
    public static Object takeNext(Deque<?> waiting, Object reader) {
        boolean hasReadAChunk =
                reader != null && reader.getClass().getSimpleName().equals("SnapshotSplitReader");
        return hasReadAChunk ? null : waiting.poll();
    }

    public static Object chooseStart(Object own) {
        return START.get() == null ? own : START.get().offset;
    }
}
