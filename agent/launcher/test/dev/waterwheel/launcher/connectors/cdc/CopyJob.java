package dev.waterwheel.launcher.connectors.cdc;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.Uncorrected;
import dev.waterwheel.launcher.jars.Derived;
import dev.waterwheel.launcher.patch.Patches;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Driver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.execution.ExecutionState;
import org.apache.flink.runtime.executiongraph.AccessExecutionGraph;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.flink.util.TemporaryClassLoaderContext;

/** A job that counts the rows of tables in its state, so that a change that is lost or repeated shows. It saves only on request. */
public final class CopyJob {
    public static final List<Path> JARS = Stream.of(
                    System.getProperty("connector.jars", "").split(","))
            .map(Path::of)
            .collect(Collectors.toList());

    /** How often the running job has each row, by table. */
    private static final Map<String, Map<String, Integer>> COPIES = new ConcurrentHashMap<>();

    /** The values of all tables by their keys, as a sink without transactions has them. They outlast a job. */
    public static final Map<Object, String> WRITTEN = new ConcurrentHashMap<>();

    /** A row with this key fails the job; null: none. */
    public static volatile Object harmfulKey;

    public static volatile long nanosForARow;

    /** How many different rows the last snapshot of a table has. */
    public static volatile int savedRows;

    private final MiniCluster flink;
    private final Path directory;
    private final Map<String, String> optionsOfTables;
    private JobID id;

    /** That the next start takes; null: none. */
    public String snapshot;

    /** False: the job runs as with Waterwheel 1.0. The property shows which tests fail then. */
    public boolean isCorrected = !Boolean.getBoolean("uncorrected");

    /** Of the sources. With 1 they are chained to their counters, so no rows wait in the network. */
    public int parallelism = 2;

    /** How often Flink restarts the job after a failure. */
    public int restarts;

    public CopyJob(MiniCluster flink, Path directory, Map<String, String> optionsOfTables) {
        this.flink = flink;
        this.directory = directory;
        this.optionsOfTables = new TreeMap<>(optionsOfTables);
    }

    public static MiniCluster startFlink() throws Exception {
        MiniCluster flink = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(Configuration.fromMap(
                        Map.of("rest.address", "127.0.0.1", "rest.bind-address", "127.0.0.1", "rest.bind-port", "0")))
                .setNumSlotsPerTaskManager(2)
                .build());
        flink.start();
        return flink;
    }

    public static Driver loadDriver(String name) throws Exception {
        return (Driver)
                Classes.instantiate(name, new URLClassLoader(Derived.urls(JARS).toArray(URL[]::new)));
    }

    /** Takes what a failure shows. */
    public static void await(Object what, Callable<Boolean> isThere) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!isThere.call()) {
            assertTrue(System.nanoTime() < deadline, () -> String.format("Waited in vain: %.1000s", what));
            Thread.sleep(300);
        }
    }

    public static Map<String, Integer> readCopy(String table) {
        return new TreeMap<>(COPIES.getOrDefault(table, Map.of()));
    }

    public void start() throws Exception {
        List<URL> classPath = Derived.urls(listJars());
        try (URLClassLoader classes = new URLClassLoader(
                        classPath.toArray(URL[]::new), getClass().getClassLoader());
                TemporaryClassLoaderContext ignored = TemporaryClassLoaderContext.of(classes)) {
            JobGraph graph = build(classes);
            graph.setClasspaths(classPath);
            if (snapshot != null) {
                graph.setSavepointRestoreSettings(SavepointRestoreSettings.forPath(snapshot, false));
            }
            id = flink.submitJob(graph).get().getJobID();
        }
        await("the start", this::runs);
    }

    private List<Path> listJars() throws Exception {
        List<Path> jars = new ArrayList<>(JARS);
        if (isCorrected) {
            try (Patches patches = new Patches(JARS)) {
                Connectors.ALL.forEach(connector -> connector.correctClasses(patches));
                assertEquals(List.of(), patches.listOmitted());
                jars.addAll(0, patches.writeLibraries(JARS.get(0)));
            }
        }
        return jars;
    }

    private JobGraph build(ClassLoader classes) {
        Configuration config = Configuration.fromMap(Map.of(
                "parallelism.default",
                Integer.toString(parallelism),
                "restart-strategy.type",
                restarts == 0 ? "none" : "fixed-delay",
                "restart-strategy.fixed-delay.attempts",
                Integer.toString(restarts),
                "execution.checkpointing.interval",
                "1000 d",
                "execution.checkpointing.dir",
                directory.toUri().toString(),
                "execution.checkpointing.externalized-checkpoint-retention",
                "RETAIN_ON_CANCELLATION"));
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(config, classes);
        StreamTableEnvironment tables = StreamTableEnvironment.create(
                env, EnvironmentSettings.newInstance().withClassLoader(classes).build());
        optionsOfTables.forEach((table, options) -> {
            tables.executeSql("CREATE TABLE " + table + " (id BIGINT, cents INT, PRIMARY KEY (id) NOT ENFORCED) WITH ("
                    + options + ")");
            tables.toChangelogStream(tables.from(table))
                    .map(new Counter(table))
                    .setParallelism(1)
                    .sinkTo(new DiscardingSink<>())
                    .setParallelism(1);
        });
        StreamGraph graph = env.getStreamGraph();
        if (isCorrected) {
            assertDoesNotThrow(() -> Uncorrected.refuseAny(graph));
        } else {
            assertThrows(Uncorrected.class, () -> Uncorrected.refuseAny(graph));
        }
        return graph.getJobGraph(classes, new JobID());
    }

    public boolean runs() throws Exception {
        AccessExecutionGraph job = flink.getExecutionGraph(id).get();
        if (job.getState() == JobStatus.FAILED) {
            throw new AssertionError(job.getFailureInfo().getExceptionAsString());
        }
        List<ExecutionState> tasks = new ArrayList<>();
        job.getAllExecutionVertices().forEach(task -> tasks.add(task.getExecutionState()));
        return !tasks.isEmpty() && tasks.stream().allMatch(ExecutionState.RUNNING::equals);
    }

    public void checkpoint() throws Exception {
        snapshot = flink.triggerCheckpoint(id).get(1, TimeUnit.MINUTES);
    }

    public void stop() throws Exception {
        snapshot = flink.stopWithSavepoint(id, directory.toUri().toString(), false, SavepointFormatType.CANONICAL)
                .get(1, TimeUnit.MINUTES);
        flink.requestJobResult(id).get(1, TimeUnit.MINUTES);
    }

    public void cancel() throws Exception {
        if (id != null && !flink.getJobStatus(id).get().isTerminalState()) {
            flink.cancelJob(id).get();
            flink.requestJobResult(id).get(1, TimeUnit.MINUTES);
        }
    }

    private static final class Counter implements MapFunction<Row, String>, CheckpointedFunction {
        private static final long serialVersionUID = 1;

        private final String table;
        private transient Map<String, Integer> copy;
        private transient ListState<String> state;

        Counter(String table) {
            this.table = table;
        }

        @Override
        public String map(Row row) {
            if (nanosForARow > 0) {
                LockSupport.parkNanos(nanosForARow);
            }
            boolean adds = row.getKind() == RowKind.INSERT || row.getKind() == RowKind.UPDATE_AFTER;
            if (row.getField(0).equals(harmfulKey)) {
                throw new IllegalArgumentException("The job cannot take " + row);
            }
            WRITTEN.compute(row.getField(0), (key, old) -> adds ? key + ":" + row.getField(1) : null);
            copy.merge(row.getField(0) + ":" + row.getField(1), adds ? 1 : -1, (a, b) -> a + b == 0 ? null : a + b);
            return "";
        }

        @Override
        public void snapshotState(FunctionSnapshotContext context) throws Exception {
            savedRows = copy.size();
            state.update(copy.entrySet().stream().map(Object::toString).collect(Collectors.toList()));
        }

        @Override
        public void initializeState(FunctionInitializationContext context) throws Exception {
            state = context.getOperatorStateStore().getListState(new ListStateDescriptor<>("rows", String.class));
            copy = new ConcurrentHashMap<>();
            state.get().forEach(entry -> copy.put(entry.split("=")[0], Integer.valueOf(entry.split("=")[1])));
            COPIES.put(table, copy);
        }
    }
}
