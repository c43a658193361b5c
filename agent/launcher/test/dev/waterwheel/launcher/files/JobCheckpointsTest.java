package dev.waterwheel.launcher.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.flink.runtime.checkpoint.CheckpointIDCounter;
import org.apache.flink.runtime.checkpoint.CheckpointProperties;
import org.apache.flink.runtime.checkpoint.CheckpointRetentionPolicy;
import org.apache.flink.runtime.checkpoint.StandaloneCheckpointIDCounter;
import org.junit.jupiter.api.Test;

class JobCheckpointsTest {
    private final JobCheckpoints job = new JobCheckpoints(new OwnFiles("file:///s/job/t1/r1/checkpoints"), false);
    private final CheckpointIDCounter numbers = job.around(new StandaloneCheckpointIDCounter());
    private CompletableFuture<Void> triggered;
    private int triggers;

    private String hold() throws InterruptedException {
        return job.take(
                true,
                () -> {
                    triggers++;
                    triggered = new CompletableFuture<>();
                    return triggered;
                },
                Duration.ZERO);
    }

    @Test
    void onlyACheckpointThatBeganAfterTheQuestionIsTheLastOne() throws Exception {
        long earlier = numbers.getAndIncrement();
        assertNull(hold());
        job.completed(earlier, "earlier");
        assertNull(hold());
        job.completed(numbers.getAndIncrement(), "last");
        assertEquals("last", hold());
        assertEquals(1, triggers);
    }

    @Test
    void noCheckpointBeginsAfterTheLastOneUntilTheJobIsReleased() throws Exception {
        hold();
        job.completed(numbers.getAndIncrement(), "last");
        FutureTask<Long> next = new FutureTask<>(numbers::getAndIncrement);
        new Thread(next).start();
        assertThrows(TimeoutException.class, () -> next.get(50, TimeUnit.MILLISECONDS));
        assertEquals("last", job.release());
        assertEquals(2, next.get());
    }

    @Test
    void aFailureIsToldOnceAndFlinksImpatienceIsNone() throws Exception {
        hold();
        triggered.completeExceptionally(new IllegalStateException("the storage is away"));
        assertEquals("", hold());
        assertNull(hold());
        triggered.completeExceptionally(new TimeoutException());
        assertNull(hold());
        assertEquals(2, triggers);
    }

    @Test
    void theTasksLearnOfAFullCheckpointBeforeTheNextOneBegins() throws Exception {
        job.pauseIfFull(CheckpointProperties.forUnclaimedSnapshot());
        long completed = System.nanoTime();
        job.pauseIfFull(CheckpointProperties.forCheckpoint(CheckpointRetentionPolicy.RETAIN_ON_CANCELLATION));
        numbers.getAndIncrement();
        assertTrue(System.nanoTime() - completed > JobCheckpoints.AFTER_FULL_CHECKPOINT.toNanos() / 2);
    }
}
