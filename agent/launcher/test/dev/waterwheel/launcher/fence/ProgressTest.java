package dev.waterwheel.launcher.fence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.runtime.execution.ExecutionState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgressTest {
    private long now = 500;
    private final Progress progress = new Progress(10, () -> now);

    @ParameterizedTest
    @CsvSource({
        "RUNNING, RUNNING FINISHED, running",
        "RUNNING, RUNNING INITIALIZING, starting",
        "RUNNING, DEPLOYING SCHEDULED, starting",
        "RUNNING, SCHEDULED CREATED, unplaced",
        "CREATED, CREATED, unplaced",
        "RESTARTING, CREATED, starting",
        "INITIALIZING, CREATED, starting"
    })
    void tellsWhatTheTasksDo(JobStatus status, String states, String want) {
        progress.sawTasks(
                status,
                Arrays.stream(states.split(" ")).map(ExecutionState::valueOf).collect(Collectors.toSet()));

        assertEquals(want, progress.report().get("tasks"));
    }

    @Test
    void theLastHeartbeatTellsHowLongTheJobWaited() {
        now += 100;
        progress.sawCheckpoint();
        now += 20;
        progress.sawTasks(JobStatus.CREATED, Set.of());
        now += 300;
        progress.sawTasks(JobStatus.CREATED, Set.of());
        progress.sawTasks(JobStatus.FAILED, Set.of());

        assertEquals(
                Map.of("tasks", "unplaced", "tasksFor", 300L, "sinceCheckpoint", 320L, "checkpointEvery", 10L),
                progress.report());
    }

    @Test
    void theWaitCountsAnewAfterAnError() {
        progress.sawTasks(JobStatus.CREATED, Set.of());
        now += 300;
        progress.sawStorageError();
        now += 7;
        assertEquals(7L, progress.report().get("tasksFor"));

        progress.sawNoAnswer();
        assertEquals(0L, progress.report().get("tasksFor"));
    }
}
