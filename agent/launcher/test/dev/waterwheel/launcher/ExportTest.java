package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.state.Copies;
import dev.waterwheel.launcher.storage.Storage;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exports checkpoints that Flink has written. */
@Timeout(240)
@Tag("slow")
class ExportTest {
    private static final int KEYS = 1000;

    /** The keys that a run has met, and whether each had its value at first. */
    private static final Map<Long, Boolean> MET = new ConcurrentHashMap<>();

    @TempDir
    File root;

    @ParameterizedTest
    @CsvSource({"rocksdb, false", "rocksdb, true", "hashmap, false"})
    void theCopyOfACheckpointRestoresEveryKeyWithoutItsJob(String backend, boolean unaligned) throws Exception {
        Configuration config = config(backend);
        config.setString("execution.checkpointing.unaligned.enabled", String.valueOf(unaligned));
        Path checkpoint = run(config, null);
        File job = new File(root, "job");
        Storage.write(new Path(job + "/plans/t1-r1.json"), new byte[] {'p'});
        Storage.write(new Path(job + "/graphs/t1-r1.json"), new byte[] {'g'});
        File copy = new File(root, "copy");
        Path to = new Path(copy.toURI());

        int calls = 1;
        while (!Export.checkpoint(checkpoint, to, -1000).equals(Map.of("done", true))) {
            assertTrue(calls++ < 100 && !new File(copy, "_metadata").exists());
        }

        assertTrue(calls > 1, "one call copied all");
        assertEquals(Map.of("done", true), Export.snapshot(new Path(checkpoint, "_metadata"), to));
        assertEquals("p", Files.readString(new File(copy, "_plan.json").toPath()));
        assertEquals("g", Files.readString(new File(copy, "_graph.json").toPath()));
        FileUtils.deleteDirectory(job);
        File moved = new File(root, "moved");
        assertTrue(copy.renameTo(moved));
        Path later = run(config, moved.toURI().toString());
        assertEquals(Set.of(true), Set.copyOf(MET.values()));
        assertEquals(Map.of("occupied", true), Export.checkpoint(later, new Path(moved.toURI()), 1000));
    }

    @Test
    void aCheckpointWithMergedFilesIsRefused() throws Exception {
        Configuration config = config("rocksdb");
        config.setString("execution.checkpointing.file-merging.enabled", "true");

        assertEquals(
                Map.of("refused", "it was written with file merging"),
                Export.checkpoint(run(config, null), new Path(root + "/copy"), 1000));
    }

    @Test
    void aCopyThatOutlastsItsCallIsNotStartedAgain() throws Exception {
        Copies<String> copies = new Copies<>();
        CompletableFuture<String> end = new CompletableFuture<>();
        AtomicInteger starts = new AtomicInteger();
        Callable<String> copy = () -> starts.incrementAndGet() + end.get();

        assertEquals(Optional.empty(), copies.await("a", copy, 1));
        assertEquals(Optional.empty(), copies.await("a", copy, 1));
        end.completeExceptionally(new IOException("full"));

        assertThrows(ExecutionException.class, () -> copies.await("a", copy, 60_000));
        assertEquals(1, starts.get());
        assertEquals(Optional.of("again"), copies.await("a", () -> "again", 60_000));
    }

    private Configuration config(String backend) {
        return Configuration.fromMap(Map.of(
                "state.backend.type", backend,
                "execution.checkpointing.incremental", "true",
                "execution.checkpointing.interval", "1 h",
                "execution.checkpointing.dir", root.toURI() + "job/t1/r1/checkpoints",
                "execution.checkpointing.data-inline-threshold", "0",
                "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION",
                "restart-strategy.type", "none",
                "parallelism.default", "2",
                "rest.bind-address", "localhost",
                "rest.bind-port", "0"));
    }

    /** Runs until each key was met, and returns the second of two checkpoints. */
    private static Path run(Configuration config, String from) throws Exception {
        MET.clear();
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config);
        env.fromSource(
                        new DataGeneratorSource<>(
                                n -> n % KEYS, Long.MAX_VALUE, RateLimiterStrategy.perSecond(4 * KEYS), Types.LONG),
                        WatermarkStrategy.noWatermarks(),
                        "keys")
                .keyBy(key -> key, Types.LONG)
                .map(new Remember())
                .sinkTo(new DiscardingSink<>());
        JobGraph graph = env.getStreamGraph().getJobGraph();
        if (from != null) {
            graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(from));
        }
        try (MiniCluster flink = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(config)
                .setNumSlotsPerTaskManager(2)
                .build())) {
            flink.start();
            flink.submitJob(graph).get();
            CompletableFuture<?> ended = flink.requestJobResult(graph.getJobID());
            while (MET.size() < KEYS) {
                assertTrue(!ended.isDone(), "the job has ended");
                Thread.sleep(20);
            }
            flink.triggerCheckpoint(graph.getJobID()).get();
            Path checkpoint = new Path(flink.triggerCheckpoint(graph.getJobID()).get());
            flink.cancelJob(graph.getJobID()).get();
            ended.get();
            return checkpoint;
        }
    }

    private static final class Remember extends RichMapFunction<Long, Long> {
        private static final long serialVersionUID = 1;

        private transient ValueState<Long> value;

        @Override
        public void open(OpenContext context) {
            value = getRuntimeContext().getState(new ValueStateDescriptor<>("value", Types.LONG));
        }

        @Override
        public Long map(Long key) throws IOException {
            boolean had = key.equals(value.value());
            if (!had) {
                value.update(key);
            }
            MET.putIfAbsent(key, had);
            return key;
        }
    }
}
