package dev.waterwheel.launcher.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.TestedStorage;
import dev.waterwheel.sql.rehearsal.OpenFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.core.fs.RecoverableWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a TaskManager needs of a file system. e2e/storage runs it with the smallest heap that a default process has. */
@Tag("server")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class LoadContractTest {
    private static final int MIB = 1 << 20;
    private static final int BLOCK = 64 << 10;

    /** RocksDB moves the files of each operator with four threads. These are four operators. */
    private static final int OPEN_FILES = 16;

    /** One of the operators has files of RocksDB's full size. */
    private static final int LARGE_FILES = 4;

    /** Stands for the heap that Flink itself and a small job use. */
    private static final byte[] USED_HEAP = new byte[24 * MIB];

    private final Path job = TestedStorage.newJob();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> Storage.newThread(task, "transfer"));

    @AfterEach
    void endThreads() {
        threads.shutdownNow();
        Reference.reachabilityFence(USED_HEAP);
    }

    @Test
    void aCheckpointIsWrittenAndRestoredWithAllFilesOpen() throws Exception {
        CyclicBarrier allAreOpen = new CyclicBarrier(OPEN_FILES);
        forEachFileAtOnce((file, number) -> {
            try (OutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.NO_OVERWRITE)) {
                write(out, number, 0, 2 * MIB);
                allAreOpen.await();
                write(out, number, 2 * MIB, sizeOf(number));
            }
        });
        forEachFileAtOnce((file, number) -> {
            try (InputStream in = file.getFileSystem().open(file)) {
                assertContent(in, number, 0, BLOCK);
                allAreOpen.await();
                assertContent(in, number, BLOCK, sizeOf(number));
                assertEquals(-1, in.read());
            }
        });
    }

    /** A file sink has a file open for each of its partitions, and commits them one after the other. */
    @Test
    @Tag("sink")
    void aSinkHasManyFilesOpen() throws Exception {
        RecoverableWriter writer = job.getFileSystem().createRecoverableWriter();
        List<RecoverableFsDataOutputStream> parts = new ArrayList<>();
        for (int number = 0; number < OPEN_FILES; number++) {
            parts.add(writer.open(fileOf(number)));
            write(parts.get(number), number, 0, 6 * MIB);
        }
        for (int number = 0; number < OPEN_FILES; number++) {
            parts.get(number).closeForCommit().commit();
            try (InputStream in = job.getFileSystem().open(fileOf(number))) {
                assertContent(in, number, 0, 6 * MIB);
            }
        }
    }

    /** The mock of ADLS answers late for all but the start of a file named "slow". A cancelled task closes its stream like this. */
    @Test
    void aStreamThatIsClosedEarlyLeavesNoBytesInTheNext() throws Exception {
        Path slow = put(new Path(job, "slow"), 1);
        Path next = put(new Path(job, "next"), 2);
        try (InputStream in = slow.getFileSystem().open(slow)) {
            assertContent(in, 1, 0, BLOCK);
            TimeUnit.MILLISECONDS.sleep(500); // A read-ahead begins meanwhile.
        }

        try (InputStream in = next.getFileSystem().open(next)) {
            assertContent(in, 2, 0, BLOCK);
            TimeUnit.SECONDS.sleep(3); // The late answers arrive meanwhile.
            assertContent(in, 2, BLOCK, 12 * MIB);
        }
    }

    @Test
    void theCheckOfAClusterOpensItsFilesAndLeavesNone() throws IOException {
        OpenFiles.write(job);

        assertEquals(0, Storage.list(job).length);
    }

    private interface Transfer {
        void run(Path file, int number) throws Exception;
    }

    /** Ends at the first failure, for which the other threads may wait. */
    private void forEachFileAtOnce(Transfer transfer) throws Exception {
        CompletionService<Void> transfers = new ExecutorCompletionService<>(threads);
        for (int i = 0; i < OPEN_FILES; i++) {
            int number = i;
            transfers.submit(() -> {
                transfer.run(fileOf(number), number);
                return null;
            });
        }
        for (int i = 0; i < OPEN_FILES; i++) {
            transfers.take().get();
        }
    }

    private Path fileOf(int number) {
        return new Path(job, "shared/" + number);
    }

    private static int sizeOf(int number) {
        return number < LARGE_FILES ? 66 * MIB : 3 * MIB;
    }

    private static Path put(Path file, int number) throws IOException {
        try (OutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.NO_OVERWRITE)) {
            write(out, number, 0, 12 * MIB);
        }
        return file;
    }

    /** Each block tells its file and its place. */
    private static byte[] blockOf(int number, int offset) {
        byte[] block = new byte[BLOCK];
        Arrays.fill(block, (byte) number);
        block[0] = (byte) (offset / BLOCK);
        block[1] = (byte) (offset / MIB);
        return block;
    }

    private static void write(OutputStream out, int number, int from, int to) throws IOException {
        for (int offset = from; offset < to; offset += BLOCK) {
            out.write(blockOf(number, offset));
        }
    }

    private static void assertContent(InputStream in, int number, int from, int to) throws IOException {
        for (int offset = from; offset < to; offset += BLOCK) {
            boolean isRight = Arrays.equals(blockOf(number, offset), in.readNBytes(BLOCK));
            assertTrue(isRight, "file " + number + " has wrong bytes at " + offset);
        }
    }
}
