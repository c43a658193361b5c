package dev.waterwheel.launcher.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.PrintSink;
import org.junit.jupiter.api.Test;

class FirstCheckpointsTest {
    private static final Sink<String> FILES = FileSink.<String>forRowFormat(
                    new Path("file:/out"), new SimpleStringEncoder<>())
            .build();

    /** When checkpoints begin, for a job whose tasks run after some time. */
    private static List<Long> checkpoints(long tasksRunAt, long checkpointTakes, long interval) throws Exception {
        List<Long> began = new ArrayList<>();
        FirstCheckpoints.trigger(
                new FirstCheckpoints.Job() {
                    private long now;

                    @Override
                    public boolean allTasksRun() {
                        return now >= tasksRunAt;
                    }

                    @Override
                    public void takeCheckpoint() {
                        began.add(now);
                        now += checkpointTakes;
                    }

                    @Override
                    public void sleep(long millis) {
                        now += millis;
                    }

                    @Override
                    public long nowMillis() {
                        return now;
                    }
                },
                interval);
        return began;
    }

    @Test
    void twoFollowTheStartOfAllTasks() throws Exception {
        assertEquals(List.of(1_200L, 2_500L), checkpoints(1_000, 300, 10_000));
    }

    @Test
    void theSecondIsLeftToFlinkIfThatIsAboutAsSoon() throws Exception {
        assertEquals(List.of(1_200L), checkpoints(1_000, 300, 1_000));
        assertEquals(List.of(1_200L), checkpoints(1_000, 4_000, 10_000));
    }

    @Test
    void tasksThatNeverRunAreNotWaitedForForEver() throws Exception {
        assertEquals(List.of(), checkpoints(Long.MAX_VALUE, 0, 10_000));
    }

    private static boolean areWanted(Sink<String> sink, String snapshot, long minPause) {
        StreamExecutionEnvironment env =
                new StreamExecutionEnvironment(new Configuration()).enableCheckpointing(10_000);
        env.getCheckpointConfig().setMinPauseBetweenCheckpoints(minPause);
        env.fromData(List.of("a")).sinkTo(sink);
        Configuration config = new Configuration();
        if (!snapshot.isEmpty()) {
            config.set(StateRecoveryOptions.SAVEPOINT_PATH, snapshot);
        }
        return FirstCheckpoints.areWanted(env.getStreamGraph(), config);
    }

    @Test
    void onlyARestoredJobWhoseSinksWaitGetsThem() {
        assertTrue(areWanted(FILES, "file:/savepoint", 0));
        assertFalse(areWanted(FILES, "", 0));
        assertFalse(areWanted(FILES, "file:/savepoint", 1));
        assertFalse(areWanted(new PrintSink<>(), "file:/savepoint", 0));
    }
}
