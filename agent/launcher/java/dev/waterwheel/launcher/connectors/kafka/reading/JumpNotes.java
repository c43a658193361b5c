package dev.waterwheel.launcher.connectors.kafka.reading;

import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.slf4j.LoggerFactory;

/**
 * The offsets over which the tasks of a source have jumped, in the directory "jumps" of their run. Only a task sees a jump, and only
 * Kafka can tell it from markers and compaction. So the JobManager reads these notes, and asks Kafka.
 */
public final class JumpNotes implements Serializable {
    private static final long serialVersionUID = 1;
    private static final int MOST_BYTES = 1 << 20;

    /** How long a jump keeps its place against smaller ones. The JobManager looks several times meanwhile. */
    private static final Duration KEPT = Duration.ofMinutes(2);

    private static final Duration BETWEEN_WRITES = Duration.ofSeconds(5);

    /** Null: the job has no state storage. */
    private final String directory;

    /** By partition: the first offset of its jump, the one after its last, and when it was noted. */
    private final TreeMap<String, long[]> jumps = new TreeMap<>();

    /** Of this task's file. No other task reads the partition that it is made of. */
    private String name;

    private boolean isChanged;
    private boolean isWriting;

    /** Takes the directory of the run's checkpoints, and the id of the source's operator. */
    public JumpNotes(String checkpoints, String id) {
        boolean isOfARun = checkpoints != null && checkpoints.matches(".*/checkpoints/?");
        directory = isOfARun ? checkpoints.replaceFirst("checkpoints/?$", "jumps/" + id) : null;
    }

    /** It never waits for the storage. A single offset is most often the marker of a transaction, and is not noted. */
    synchronized void note(String key, long from, long until) {
        long[] last = jumps.get(key);
        long now = System.nanoTime();
        boolean isLargest = last == null || until - from > last[1] - last[0] || now - last[2] > KEPT.toNanos();
        if (directory == null || until - from == 1 || !isLargest) {
            return;
        }
        jumps.put(key, new long[] {from, until, now});
        name = name == null ? Digest.of(key) : name;
        isChanged = true;
        if (!isWriting) {
            isWriting = true;
            Storage.newThread(this::write, "waterwheel-jumps").start();
        }
    }

    private void write() {
        try {
            for (Records changed = takeChange(); changed != null; changed = takeChange()) {
                save(changed);
                Thread.sleep(BETWEEN_WRITES.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Null: nothing has changed, and the thread that writes has to end. */
    private synchronized Records takeChange() {
        isWriting = isChanged;
        isChanged = false;
        Records all = new Records();
        jumps.forEach((key, jump) -> all.addRange(key, jump[0], jump[1]));
        return isWriting ? all : null;
    }

    private void save(Records all) {
        try {
            Storage.write(new Path(findDirectory(), name), all.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LoggerFactory.getLogger(JumpNotes.class).warn("The source has jumped over the offsets {}", all, e);
        }
    }

    /** By partition: the first offset of the last jump that a task has noted, and the one after its last. */
    public Map<String, long[]> read() throws IOException {
        Map<String, long[]> all = new TreeMap<>();
        for (FileStatus file : directory == null ? new FileStatus[0] : Storage.list(findDirectory())) {
            byte[] text = file.getPath().getName().startsWith(".") ? null : Storage.read(file.getPath(), MOST_BYTES);
            Records noted = Records.parse(text == null ? "" : new String(text, StandardCharsets.UTF_8).trim());
            for (String key : noted.keys()) {
                long[] jump = {noted.firstIn(key), noted.lastIn(key) + 1};
                all.merge(key, jump, (one, other) -> one[0] > other[0] ? one : other);
            }
        }
        return all;
    }

    private Path findDirectory() throws IOException {
        Path path = new Path(directory);
        return EntropyInjector.removeEntropyMarkerIfPresent(path.getFileSystem(), path);
    }
}
