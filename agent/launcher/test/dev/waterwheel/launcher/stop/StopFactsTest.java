package dev.waterwheel.launcher.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.state.OptionsFile;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.tool.Answer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.Collector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the launcher says of snapshots that a real Flink has written, of a job with timers. */
@Timeout(300)
class StopFactsTest {
    private static final Map<String, String> HASHMAP = Map.of();
    private static final Map<String, String> ROCKSDB = Map.of("state.backend.type", "rocksdb");
    private static final Map<String, String> HEAP_TIMERS =
            Map.of("state.backend.type", "rocksdb", "state.backend.rocksdb.timer-service.factory", "HEAP");
    private static final ClassLoader CLASSES = StopFactsTest.class.getClassLoader();
    private static final Semaphore TIMERS = new Semaphore(0);

    private static MiniCluster flink;

    @TempDir
    Path job;

    private int runs;

    static final class SetsTimers extends KeyedProcessFunction<Long, Long, Long> {
        private static final long serialVersionUID = 1L;

        @Override
        public void processElement(Long number, Context context, Collector<Long> out) {
            context.timerService().registerEventTimeTimer(number);
            TIMERS.release();
        }
    }

    @BeforeAll
    static void startFlink() throws Exception {
        Configuration config = Configuration.fromMap(Map.of("rest.bind-port", "0", "rest.bind-address", "127.0.0.1"));
        // Small state gets files of its own. Flink 1.20 takes this option from the cluster, not from the job.
        config.setString("execution.checkpointing.data-inline-threshold", "0");
        flink = new MiniCluster(
                new MiniClusterConfiguration.Builder().setConfiguration(config).build());
        flink.start();
    }

    @AfterAll
    static void stopFlink() throws Exception {
        flink.close();
    }

    private String checkpoints() {
        return job.toUri() + "t1/r" + runs + "/checkpoints";
    }

    private StreamGraph nextRun(Map<String, String> options) {
        runs++;
        Configuration config = Configuration.fromMap(options);
        config.setString("execution.checkpointing.dir", checkpoints());
        config.setString("execution.checkpointing.interval", "1 h");
        config.setString("execution.checkpointing.incremental", "true");
        config.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config).setParallelism(1);
        env.fromSequence(0, Long.MAX_VALUE - 1)
                .map(StopFactsTest::slowly, Types.LONG)
                .keyBy(number -> number, Types.LONG)
                .process(new SetsTimers())
                .sinkTo(new DiscardingSink<>());
        return env.getStreamGraph();
    }

    private static long slowly(long number) throws InterruptedException {
        Thread.sleep(5);
        return number;
    }

    private StateOptions reader(Map<String, String> options) {
        return StateOptions.of(nextRun(options), new Configuration());
    }

    /** Runs the job, and returns a savepoint of a format, or without one a checkpoint. */
    private String snapshot(Map<String, String> options, SavepointFormatType format) throws Exception {
        StreamGraph graph = nextRun(options);
        OptionsFile.write(checkpoints(), StateOptions.of(graph, new Configuration()));
        TIMERS.drainPermits();
        JobID id = flink.submitJob(graph.getJobGraph()).get().getJobID();
        TIMERS.acquire();
        String path = null;
        while (path == null) { // the JobManager may not know yet that the tasks run
            path = flink.triggerCheckpoint(id).exceptionally(e -> null).get();
        }
        if (format != null) {
            path = flink.triggerSavepoint(id, job.toUri() + "savepoints", false, format)
                    .get();
        }
        flink.cancelJob(id).get();
        flink.requestJobResult(id).get();
        return path;
    }

    private String obstacle(String snapshot, Map<String, String> options) throws IOException {
        return State.formatOf(snapshot, CLASSES).obstacleTo(reader(options));
    }

    private static JsonNode example(String name) throws IOException {
        return Answer.JSON.readTree(new File("../../flink/testdata/stop.json")).required(name);
    }

    private static JsonNode verified(String snapshot, Path file) throws IOException {
        String answer = Answer.JSON.writeValueAsString(Verify.verify(snapshot, "new"));
        return Answer.JSON.readTree(answer.replace("file:" + file, "FILE"));
    }

    @Test
    void aFileThatIsCutOrGoneIsNamed() throws Exception {
        String checkpoint = snapshot(ROCKSDB, null);
        Path file;
        try (Stream<Path> all = Files.walk(job)) {
            file = all.filter(path -> path.getParent().endsWith("shared"))
                    .findFirst()
                    .orElseThrow();
        }
        assertEquals(example("whole"), verified(checkpoint, file));
        Files.writeString(file, "cut");
        assertEquals("WrongSize", verified(checkpoint, file).at("/damage/kind").asText());
        Files.delete(file);
        assertEquals(example("damaged"), verified(checkpoint, file));
        assertThrows(IOException.class, () -> Verify.verify(checkpoint + "0", "all"));
    }

    @Test
    void onlyACanonicalSavepointBringsTimersToTheHeap() throws Exception {
        String checkpoint = snapshot(ROCKSDB, null);
        Configuration start = Configuration.fromMap(Map.of("execution.state-recovery.path", checkpoint));
        OtherFormat refusal =
                assertThrows(OtherFormat.class, () -> FormatGuard.admit(reader(HEAP_TIMERS), start, CLASSES));
        assertEquals(example("refused").asText(), refusal.getMessage());
        assertEquals("", obstacle(checkpoint, ROCKSDB));
        assertEquals("TimersToHeap", obstacle(snapshot(ROCKSDB, SavepointFormatType.NATIVE), HEAP_TIMERS));
        assertEquals("", obstacle(snapshot(ROCKSDB, SavepointFormatType.CANONICAL), HEAP_TIMERS));
        assertEquals("", obstacle(snapshot(HEAP_TIMERS, null), HEAP_TIMERS));
    }

    @Test
    void anotherBackendReadsNoCheckpoint() throws Exception {
        String ofHeap = snapshot(HASHMAP, null);
        assertEquals("", obstacle(ofHeap, HASHMAP));
        assertEquals("BackendChanges", obstacle(ofHeap, ROCKSDB));
        assertEquals("BackendChanges", obstacle(snapshot(ROCKSDB, null), HASHMAP));
        assertEquals("", obstacle(snapshot(HASHMAP, SavepointFormatType.CANONICAL), ROCKSDB));
    }

    @Test
    void aCheckIsComparedWithTheOptionsThatTheRunHasSaved() throws Exception {
        String checkpoint = snapshot(ROCKSDB, null);
        CompareOptions.noteChecked(checkpoints(), reader(HEAP_TIMERS));
        Map<String, Object> answer = new HashMap<>(CompareOptions.compare(checkpoint, checkpoint));
        assertTrue((Long) answer.put("bytes", 4096) > 0);
        assertEquals(example("compared"), Answer.JSON.valueToTree(answer));

        Files.delete(job.resolve("t1/r1/options.json"));
        CompareOptions.noteChecked(checkpoints(), reader(ROCKSDB));
        assertEquals(Set.of("reader"), CompareOptions.compare(checkpoint, "").keySet());
    }
}
