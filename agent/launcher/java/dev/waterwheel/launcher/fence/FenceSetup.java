package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.JobIds;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.Sinks;
import dev.waterwheel.launcher.connectors.Transactions;
import dev.waterwheel.launcher.files.Backend;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.stop.Reprocessing;
import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.apache.flink.util.StringUtils;
import org.slf4j.LoggerFactory;

/** What the fence must know of a job. It is part of the job's graph, so it outlives the JobManager. */
public final class FenceSetup {
    private static final String KEY = "waterwheel.fence";
    private static final String TABLES_OF_SQL = "waterwheel.outputs";
    private static final Pattern RUN = Pattern.compile(".*/t([0-9]{1,9})/r([0-9]{1,10})/checkpoints");
    public static final long FASTEST_BEAT = 2_000, SLOWEST_BEAT = 10_000;
    private static final Map<String, List<String>> CHECKED = new ConcurrentHashMap<>();

    /** Of the run's checkpoints, as the agent named it; empty: the job has no state storage. */
    public String directory = "";

    public long beatMillis;

    /** The longest that Flink waits before it begins the next checkpoint. */
    public long checkpointMillis;

    /** Why the job runs without gates, as flink.Limit. */
    public List<String> unfit = new ArrayList<>();

    /** What the gates cannot prevent, as flink.Limit. */
    public List<String> limits = new ArrayList<>();

    /** The names of its sinks without transactions. */
    public List<String> repeating = new ArrayList<>();

    /** The sinks that cause some of the limits, as flink.SinkLimit. */
    public List<Map<String, String>> sinks = new ArrayList<>();

    /** What it writes, as flink.Output. Only the runner of SQL knows more of a sink than its name. */
    public List<Map<String, String>> outputs = new ArrayList<>();

    /** Of the transactions of its Kafka sinks. */
    public List<String> prefixes = new ArrayList<>();

    /** The ids of its transactions are used again, so their numbers are not those of checkpoints. */
    public boolean pooled;

    /** Why it cannot stop at a checkpoint whose files the next run borrows, as flink.SwitchObstacle; empty: it can. */
    public String files = "";

    /** A digest for each sink that commits: of its state's id, and of where it commits. */
    public List<String> commits = new ArrayList<>();

    /** See {@link Reprocessing}. */
    public String reprocessing = "OlderRun";

    /** As flink.StateLayout. */
    public Map<String, Object> layout = Map.of();

    /** The answers of the rules for speed, the agent's and those of SQL, with spaces between them. */
    public String speed = "";

    /** Gives a job its setup. If that fails, the job runs without a fence, and its status says so. */
    public static void attach(StreamGraph graph, Configuration given, String directory, ClassLoader classes) {
        try {
            Configuration config = new Configuration(given);
            config.addAll(graph.getJobConfiguration());
            FenceSetup setup = new FenceSetup();
            setup.read(graph, config, directory);
            Connectors.ALL.forEach(connector -> connector.prepareForFence(graph));
            OldTransactions.expect(setup, setup.readSinks(graph, false), classes);
            setup.readTables(config);
            setup.reprocessing = Reprocessing.harmIn(graph);
            setup.speed =
                    config.getString("waterwheel.speed", "") + " " + config.getString("waterwheel.speed.of-plan", "");
            if (setup.fits()) { // only the gates tell a rest of the job's checkpoints
                setup.speed += " " + config.getString("waterwheel.speed.of-rest", "");
            }
            setup.layout = StateOptions.of(graph, given).layout();
            if (setup.readFiles(graph, config)) {
                Backend.attach(graph.getJobConfiguration(), config, directory);
            }
            graph.getJobConfiguration().setString(KEY, Answer.JSON.writeValueAsString(setup));
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(FenceSetup.class).warn("The fence does not fit this job, which runs without it", e);
        }
    }

    /** What a program that is only checked would get, as far as a switch needs it. */
    public static FenceSetup ofChecked(StreamGraph graph, Configuration given, String directory) throws IOException {
        Configuration config = new Configuration(given);
        config.addAll(graph.getJobConfiguration());
        FenceSetup setup = new FenceSetup();
        setup.read(graph, config, directory);
        setup.readSinks(graph, true);
        setup.readFiles(graph, config);
        return setup;
    }

    /** A program may restore an operator from the state of another id. It saves that state under the operator's own. */
    private List<Transactions> readSinks(StreamGraph graph, boolean asRestored) {
        Sinks judged = new Sinks(graph, term());
        limits.addAll(judged.limits);
        sinks = judged.limited;
        repeating = judged.repeating;
        judged.names.forEach(name -> outputs.add(Map.of("name", name)));
        prefixes = judged.prefixes();
        pooled = judged.transactions.stream().anyMatch(Transactions::arePooled);
        Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
        judged.destinations.forEach((node, destination) -> {
            String own = StringUtils.byteToHexString(ids.get(node.getId()));
            commits.add(Digest.of(asRestored && node.getUserHash() != null ? node.getUserHash() : own, destination));
        });
        return judged.transactions;
    }

    private void readTables(Configuration config) throws IOException {
        String tables = config.getString(TABLES_OF_SQL, "");
        if (!tables.isEmpty()) {
            outputs = Answer.JSON.readerForListOf(Map.class).readValue(tables);
        }
    }

    /** The result is whether the job gets the {@link Backend}. */
    private boolean readFiles(StreamGraph graph, Configuration config) throws IOException {
        if (Cluster.unfenced != null) {
            files = "FlinkBuild";
        } else if (!fits() || JobIds.isLater(config)) {
            files = "OtherStorage";
        } else {
            files = Backend.obstacleTo(graph, config, directory);
        }
        boolean getsBackend = files.isEmpty();
        if (getsBackend && graph.getCheckpointConfig().isUnalignedCheckpointsEnabled()) {
            files = "Unaligned";
        }
        return getsBackend;
    }

    /** Keeps the Kafka prefixes of a program that is only checked, for {@link #checkedPrefixes}. */
    public static void noteChecked(StreamGraph graph, String directory) {
        Matcher run = RUN.matcher(String.valueOf(directory));
        List<String> prefixes;
        try {
            prefixes = new Sinks(graph, 0).prefixes();
        } catch (RuntimeException | LinkageError e) {
            return; // its start will report that
        }
        if (run.matches() && !prefixes.isEmpty()) {
            CHECKED.put(new Path(directory).getParent().getParent().getParent().getName(), prefixes);
        }
    }

    /** Those of the last check of the job with a directory. */
    public static List<String> checkedPrefixes(Path job) {
        return CHECKED.getOrDefault(job.getName(), List.of());
    }

    private void read(StreamGraph graph, Configuration config, String checkpoints) {
        beatMillis =
                Math.max(FASTEST_BEAT, Math.min(graph.getCheckpointConfig().getCheckpointInterval(), SLOWEST_BEAT));
        checkpointMillis = Math.max(
                graph.getCheckpointConfig().getCheckpointInterval(),
                graph.getCheckpointConfig().getMinPauseBetweenCheckpoints());
        if (checkpoints != null && RUN.matcher(checkpoints).matches()) {
            directory = checkpoints;
        } else {
            unfit.add("NoStorage");
        }
        if (!graph.getCheckpointConfig().isCheckpointingEnabled()) {
            unfit.add("NoCheckpoints");
        }
        // TaskManagers delete the merged files of a checkpoint that a gate refuses.
        if (is(config, "true", "execution.checkpointing.file-merging.enabled")) {
            unfit.add("FileMerging");
        }
        if (is(config, "true", "state.changelog.enabled", "state.backend.changelog.enabled")) {
            unfit.add("Changelog");
        }
        if (graph.getCheckpointConfig().getCheckpointingConsistencyMode().name().equals("AT_LEAST_ONCE")) {
            limits.add("AtLeastOnce");
        }
    }

    private static boolean is(Configuration config, String value, String... keys) {
        return List.of(keys).stream()
                .anyMatch(key -> config.getString(key, "").trim().equalsIgnoreCase(value));
    }

    /** Null: the job has none. */
    public static FenceSetup of(Configuration job) throws IOException {
        String text = job.getString(KEY, "");
        return text.isEmpty() ? null : Answer.JSON.readValue(text, FenceSetup.class);
    }

    public boolean fits() {
        return unfit.isEmpty();
    }

    boolean isExact() {
        return limits.isEmpty() && repeating.isEmpty();
    }

    public int term() {
        return part(1);
    }

    int run() {
        return part(2);
    }

    private int part(int group) {
        Matcher parts = RUN.matcher(directory);
        return parts.matches() ? Integer.parseInt(parts.group(group)) : 0;
    }

    /** Where Flink writes the files _metadata. */
    Path checkpoints() throws IOException {
        Path path = new Path(directory);
        return EntropyInjector.removeEntropyMarkerIfPresent(path.getFileSystem(), path);
    }

    public Path job() throws IOException {
        return checkpoints().getParent().getParent().getParent();
    }

    public TermFiles files() throws IOException {
        return new TermFiles(job(), term());
    }
}
