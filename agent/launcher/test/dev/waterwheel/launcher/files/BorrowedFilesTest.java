package dev.waterwheel.launcher.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.cluster.Proxies;
import dev.waterwheel.launcher.state.Metadata;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.CheckpointType;
import org.apache.flink.runtime.checkpoint.CheckpointRecoveryFactory;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.JobResourceRequirements;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs of one job on real RocksDB. The first writes a value for each key; each later one reads them all. */
@Timeout(300)
class BorrowedFilesTest {
    private static final int KEYS = 400;

    /** Of two tasks the first has more. So in a rescale Flink leaves that one in its slot, with its local checkpoint. */
    private static final int KEY_GROUPS = 9;

    /** Whether each key had its value, in the run that works. */
    private static final Map<Long, Boolean> SEEN = new ConcurrentHashMap<>();

    private static final AtomicBoolean WRITING = new AtomicBoolean();

    @TempDir
    Path job;

    private Flink flink;
    private int runs;

    /** Reads each key, or writes it anew while WRITING is set. */
    static final class Keeper extends RichMapFunction<Long, Long> {
        private static final long serialVersionUID = 1L;

        @Override
        public Long map(Long number) throws Exception {
            long key = number % KEYS;
            ValueState<byte[]> state = getRuntimeContext().getState(new ValueStateDescriptor<>("value", byte[].class));
            byte[] value = new byte[2048];
            new Random(key).nextBytes(value);
            if (WRITING.get()) {
                state.update(value);
            }
            SEEN.merge(key, Arrays.equals(value, state.value()), Boolean::logicalAnd);
            return number;
        }
    }

    /** Has the launcher's part in its stores of checkpoints. */
    private static final class Flink extends MiniCluster {
        Flink(Configuration config) {
            super(new MiniClusterConfiguration.Builder()
                    .setConfiguration(config)
                    .setNumSlotsPerTaskManager(2)
                    .build());
        }

        @Override
        protected HighAvailabilityServices createHighAvailabilityServices(Configuration given, Executor io)
                throws Exception {
            return borrowing(super.createHighAvailabilityServices(given, io));
        }

        void require(JobID job, JobResourceRequirements wanted) throws Exception {
            getDispatcherGatewayFuture()
                    .get()
                    .updateJobResourceRequirements(job, wanted)
                    .get();
        }
    }

    @BeforeEach
    void startFlink() throws Exception {
        Configuration config = Configuration.fromMap(Map.of(
                "rest.bind-port", "0",
                "rest.bind-address", "127.0.0.1",
                "jobmanager.scheduler", "adaptive",
                "jobmanager.adaptive-scheduler.scaling-interval.min", "0 s",
                "jobmanager.adaptive-scheduler.executing.cooldown-after-rescaling", "0 s",
                "jobmanager.adaptive-scheduler.max-delay-for-scale-trigger", "0 s",
                "jobmanager.adaptive-scheduler.rescale-trigger.max-delay", "0 s",
                "execution.state-recovery.from-local", "true"));
        flink = new Flink(config);
        flink.start();
    }

    @AfterEach
    void stopFlink() throws Exception {
        flink.close();
    }

    private static HighAvailabilityServices borrowing(HighAvailabilityServices services) {
        Proxies.Around ofStores = (method, args, flink) -> {
            Object made = flink.call();
            return made instanceof CompletedCheckpointStore
                    ? JobCheckpoints.of((JobID) args[0]).around((CompletedCheckpointStore) made)
                    : made;
        };
        return Proxies.wrap(
                HighAvailabilityServices.class,
                services,
                (method, args, flink) -> method.getName().equals("getCheckpointRecoveryFactory")
                        ? Proxies.wrap(CheckpointRecoveryFactory.class, flink.call(), ofStores)
                        : flink.call());
    }

    /** Returns the last checkpoint of a run that has seen each key with its value. */
    private String run(String from, int parallelism, String files, boolean writes, int checkpoints) throws Exception {
        return run(from, parallelism, files, writes, checkpoints, Set.of());
    }

    /** The checkpoints count from the first that has none of some files. */
    private String run(String from, int parallelism, String files, boolean writes, int checkpoints, Set<Path> replaced)
            throws Exception {
        JobID id = start(from, parallelism, files, writes).getJobID();
        String last = null;
        for (int left = checkpoints; left > 0; left -= Collections.disjoint(filesOf(last), replaced) ? 1 : 0) {
            last = checkpoint(id);
        }
        end(id);
        return last;
    }

    /** Returns when the run has seen each key. */
    private JobGraph start(String from, int parallelism, String files, boolean writes) throws Exception {
        SEEN.clear();
        WRITING.set(writes);
        JobGraph graph = graphOf(job.toUri() + "t1/r" + ++runs + "/checkpoints", parallelism, files);
        if (from != null) {
            graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(from, false));
        }
        JobCheckpoints.register(graph.getJobID(), graph.getJobConfiguration());
        flink.submitJob(graph).get();
        await(() -> SEEN.size() == KEYS);
        return graph;
    }

    private String checkpoint(JobID id) throws Exception {
        String[] path = new String[1];
        await(() ->
                (path[0] = flink.triggerCheckpoint(id).exceptionally(e -> null).get()) != null);
        return path[0];
    }

    /** Returns when the new tasks have seen each key. */
    private void rescaleInPlace(JobGraph graph, int parallelism) throws Exception {
        JobResourceRequirements.Builder wanted = JobResourceRequirements.newBuilder();
        for (JobVertex vertex : graph.getVertices()) {
            wanted.setParallelismForJobVertex(vertex.getID(), 1, vertex.isInputVertex() ? 1 : parallelism);
        }
        flink.require(graph.getJobID(), wanted.build());
        await(() -> flink.getExecutionGraph(graph.getJobID()).get().getAllVertices().values().stream()
                .anyMatch(vertex -> vertex.getParallelism() == parallelism));
        assertFalse(SEEN.containsValue(false), "a key has lost its value before the rescale");
        SEEN.clear();
        await(() -> SEEN.size() == KEYS);
    }

    private void end(JobID id) throws Exception {
        flink.cancelJob(id).get();
        await(() -> flink.getJobStatus(id).get() == JobStatus.CANCELED);
        assertFalse(SEEN.containsValue(false), "a key has lost its value in run " + runs);
    }

    private static JobGraph graphOf(String directory, int parallelism, String files) throws Exception {
        Configuration config = Configuration.fromMap(Map.of(
                "state.backend.type",
                "rocksdb",
                "execution.checkpointing.incremental",
                "true",
                "execution.checkpointing.interval",
                "1 h",
                "execution.checkpointing.dir",
                directory,
                "execution.checkpointing.externalized-checkpoint-retention",
                "RETAIN_ON_CANCELLATION",
                "state.backend.rocksdb.use-ingest-db-restore-mode",
                "true",
                "restart-strategy.type",
                "none",
                Backend.OPTION,
                files));
        // A run that only reads must keep the files that it starts with.
        config.setString("state.backend.rocksdb.compaction.style", WRITING.get() ? "LEVEL" : "NONE");
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config);
        env.fromSource(new NumberSequenceSource(0, Long.MAX_VALUE - 1), WatermarkStrategy.noWatermarks(), "numbers")
                .uid("numbers")
                .setParallelism(1)
                .map(BorrowedFilesTest::slowly, Types.LONG)
                .setParallelism(1)
                .keyBy(number -> number % KEYS, Types.LONG)
                .map(new Keeper())
                .uid("keeper")
                .setMaxParallelism(KEY_GROUPS)
                .setParallelism(parallelism)
                .sinkTo(new DiscardingSink<>())
                .setParallelism(parallelism);
        StreamGraph graph = env.getStreamGraph();
        assertEquals("", Backend.obstacleTo(graph, config, directory));
        Backend.attach(graph.getJobConfiguration(), config, directory);
        return graph.getJobGraph();
    }

    private static long slowly(long number) throws InterruptedException {
        Thread.sleep(1);
        return number;
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            Thread.sleep(20);
        }
    }

    /** The files of RocksDB's tables that a checkpoint names. */
    private static Set<Path> filesOf(String checkpoint) throws Exception {
        return OwnFiles.keyedStateOf(Metadata.read(checkpoint, BorrowedFilesTest.class.getClassLoader())
                        .getOperatorStates())
                .stream()
                .flatMap(state -> StateFile.allOf((IncrementalRemoteKeyedStateHandle) state).stream())
                .map(file -> Path.of(file.path.getPath()))
                .collect(Collectors.toSet());
    }

    @Test
    void aRunBuildsOnTheFilesBeforeItAndDeletesNone() throws Exception {
        String first = run(null, 1, "", true, 1);
        Set<Path> files = filesOf(first);
        assertEquals(
                Set.of(job.resolve("files/t1-r1")),
                files.stream().map(Path::getParent).collect(Collectors.toSet()));

        String borrowed = run(first, 1, "borrow", false, 2);
        assertEquals(files, filesOf(borrowed));
        String split = run(borrowed, 2, "borrow", false, 2);
        assertEquals(files, filesOf(split));

        run(split, 2, "borrow", true, 3, files); // until RocksDB has compacted them away
        assertTrue(files.stream().allMatch(Files::exists));
        run(first, 1, "borrow", false, 1);
    }

    @Test
    void aTaskThatMergesKeyGroupsKeepsTheFilesThatRocksDbTakesWhole() throws Exception {
        String first = run(null, 2, "", true, 1);
        String merged = run(first, 1, "borrow", false, 1);
        if (EnvironmentInformation.getVersion().startsWith("1.")) { // it opens one part, and copies the others into it
            assertFalse(Collections.disjoint(filesOf(first), filesOf(merged)));
        } else {
            assertEquals(filesOf(first), filesOf(merged));
        }
        run(merged, 1, "borrow", false, 1);
    }

    @Test
    void aTaskThatKeepsItsSlotInARescaleUploadsNothing() throws Exception {
        String first = run(null, 1, "", true, 1);
        JobGraph graph = start(first, 1, "borrow", false);
        checkpoint(graph.getJobID());
        rescaleInPlace(graph, 2);
        String split = checkpoint(graph.getJobID());
        end(graph.getJobID());
        assertEquals(filesOf(first), filesOf(split));
        run(split, 2, "borrow", false, 1);
    }

    @Test
    void afterAFullCheckpointNoneNeedsALostFileAndNoBorrowedOneIsDeleted() throws Exception {
        String first = run(null, 2, "", true, 1);
        JobID id = start(first, 2, "borrow", false).getJobID();
        for (int round = 0; round < 2; round++) { // a borrowed file is lost, and then one of the run's own
            Set<Path> old = filesOf(checkpoint(id));
            Files.delete(old.iterator().next());

            flink.triggerCheckpoint(id, CheckpointType.FULL).get();

            Set<Path> fresh = filesOf(checkpoint(id));
            assertTrue(Collections.disjoint(old, fresh));
            assertEquals(fresh, filesOf(checkpoint(id)));
        }
        String last = checkpoint(id);
        end(id);
        assertEquals(1, filesOf(first).stream().filter(Files::notExists).count());
        run(last, 2, "borrow", false, 1);
    }

    @Test
    void withoutTheAgentsWordARunNamesOnlyItsOwnFiles() throws Exception {
        String copied = run(run(null, 1, "", true, 1), 2, "", false, 2);
        assertEquals(
                Set.of(job.resolve("files/t1-r2")),
                filesOf(copied).stream().map(Path::getParent).collect(Collectors.toSet()));
    }
}
