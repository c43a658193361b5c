package dev.waterwheel.sql.connectors.files;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.waterwheel.sql.plan.Snapshot;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.connector.file.src.FileSource;
import org.apache.flink.connector.file.src.reader.TextLineInputFormat;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class FilesPastTest {
    private static final AtomicInteger READ = new AtomicInteger();
    private static volatile boolean slow = true;

    @TempDir
    Path directory;

    @Test
    @Timeout(120)
    void aSavepointTellsWhetherAllFilesAreRead() throws Exception {
        Path in = Files.createDirectory(directory.resolve("in"));
        int lines = 100_000;
        StreamExecutionEnvironment env = StreamExecutionEnvironment.createLocalEnvironment(1);
        FileSource<String> files = FileSource.forRecordStreamFormat(
                        new TextLineInputFormat(), new org.apache.flink.core.fs.Path(in.toUri()))
                .monitorContinuously(Duration.ofMillis(50))
                .build();
        env.fromSource(files, WatermarkStrategy.noWatermarks(), "files")
                .filter(FilesPastTest::count)
                .sinkTo(new DiscardingSink<>());
        Files.writeString(in.resolve("rows"), "row\n".repeat(lines));
        JobClient job = env.executeAsync();
        try {
            waitForLines(1);
            assertFalse(hasReadAll(job));
            slow = false;
            waitForLines(lines);
            while (!hasReadAll(job)) { // the reader gives its file back a moment after the last line
                Thread.sleep(50);
            }
        } finally {
            job.cancel().get();
            job.getJobExecutionResult().exceptionally(canceled -> null).get();
        }
    }

    private static boolean count(String line) throws InterruptedException {
        READ.incrementAndGet();
        Thread.sleep(slow ? 10 : 0);
        return true;
    }

    private static void waitForLines(int wanted) throws InterruptedException {
        while (READ.get() < wanted) {
            Thread.sleep(50);
        }
    }

    private boolean hasReadAll(JobClient job) throws Exception {
        String savepoint = job.triggerSavepoint(directory.toUri().toString(), SavepointFormatType.CANONICAL)
                .get();
        return Snapshot.read(savepoint, false).operators.values().stream().anyMatch(FilesPast::hasReadAll);
    }
}
