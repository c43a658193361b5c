package dev.waterwheel.launcher;

import dev.waterwheel.launcher.cluster.Outline;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.fence.NextJob;
import dev.waterwheel.launcher.files.Layout;
import dev.waterwheel.launcher.guard.OperatorCode;
import dev.waterwheel.launcher.guard.StateGuard;
import dev.waterwheel.launcher.program.UserCode;
import dev.waterwheel.launcher.tool.Answer;
import dev.waterwheel.launcher.warmup.AddedTaskManagers;
import dev.waterwheel.launcher.warmup.NeededCode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers whether a running job becomes what a new run would be, if only the parallelism of its vertices changes. It runs main()
 * up to its first execute(), at the present parallelism and at that of the call. Takes the job's id and its present parallelism,
 * followed by the arguments of {@link Launcher}. Obstacles have the words of flink.RescaleObstacle.
 */
public final class CheckRescale {
    private static final Logger LOG = LoggerFactory.getLogger(CheckRescale.class);

    /** A JobManager that runs out of metaspace ends, and its job with it. */
    private static final double MOST_METASPACE = 0.85;

    /** SQL shares its planner with the job that runs, so a build adds only the classes of runner and connectors. */
    private static final double MOST_METASPACE_FOR_SQL = 0.92;

    /** What a program builds at one parallelism. It holds none of the program's classes. */
    static final class Built {
        final String shape;
        final boolean isUnaligned;
        final List<String> code = new ArrayList<>();
        final List<Integer> parallelism = new ArrayList<>();
        final List<String> names = new ArrayList<>();
        final List<String> groups = new ArrayList<>();

        Built(StreamGraph graph) throws IOException, NoSuchAlgorithmException {
            shape = Outline.shapeOf(graph);
            isUnaligned = graph.getCheckpointConfig().isUnalignedCheckpointsEnabled();
            for (StreamNode node : Outline.nodesOf(graph)) {
                code.add(OperatorCode.digest(graph, node));
                parallelism.add(node.getParallelism());
                names.add(node.getOperatorName());
                groups.add(node.getSlotSharingGroup());
            }
        }
    }

    private CheckRescale() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        Configuration config = new Configuration((Configuration) env.getConfiguration());
        String[] command = Arrays.copyOfRange(args, 2, args.length);
        Map<String, Object> answer;
        try {
            answer = check(
                    JobID.fromHexString(args[0]), config, command, Integer.parseInt(args[1]), env.getParallelism());
        } catch (Exception | LinkageError e) {
            LOG.warn("It is not known whether the job can be rescaled in place", e);
            answer = obstacle("CheckFailed");
        }
        Answer.give(env, answer);
    }

    private static Map<String, Object> check(JobID job, Configuration config, String[] command, int present, int wanted)
            throws Exception {
        Outline running = Outline.of(job);
        if (running == null) {
            return obstacle("RunUnknown");
        }
        List<Built> builds = new ArrayList<>();
        for (int parallelism : List.of(present, wanted)) {
            if (lacksMetaspace(command[0].equals(StateGuard.SQL) ? MOST_METASPACE_FOR_SQL : MOST_METASPACE)) {
                return obstacle("Metaspace");
            }
            builds.add(build(config, command, parallelism));
        }
        String obstacle = obstacleTo(running, builds.get(0), builds.get(1));
        if (!obstacle.isEmpty()) {
            return obstacle(obstacle);
        }
        Map<String, Integer> parallelism = new HashMap<>();
        for (int i = 0; i < running.ids.size(); i++) {
            parallelism.put(running.ids.get(i), builds.get(1).parallelism.get(i));
        }
        config.get(PipelineOptions.PARALLELISM_OVERRIDES).forEach((id, n) -> parallelism.put(id, Integer.valueOf(n)));
        Layout layout = new Layout();
        for (int i = 0; i < running.ids.size(); i++) {
            String id = running.ids.get(i);
            layout.add(id, id, builds.get(1).groups.get(i), parallelism.get(id));
        }
        Fence fence = Fence.of(job);
        NextJob.noteRescale(layout, fence);
        return Map.of("parallelism", parallelism, "obstacle", fence != null && fence.setup.pooled ? "PooledIDs" : "");
    }

    /** Empty: there is none. The running job was built in another way than a check, so only its shape is compared. */
    static String obstacleTo(Outline running, Built present, Built wanted) {
        if (wanted.isUnaligned) {
            return "Unaligned";
        }
        if (!running.shape.equals(present.shape) || !running.shape.equals(wanted.shape)) {
            return "OtherGraph";
        }
        for (int i = 0; i < wanted.code.size(); i++) {
            if (!wanted.code.get(i).equals(present.code.get(i))) {
                LOG.info("The job is not rescaled in place: main() builds {} differently", wanted.names.get(i));
                return "OtherCode";
            }
        }
        return "";
    }

    private static Built build(Configuration given, String[] command, int parallelism) throws Exception {
        Configuration config = new Configuration(given);
        config.set(CoreOptions.DEFAULT_PARALLELISM, parallelism);
        config.setString(UserCode.IS_CHECKED, "true");
        try (PackagedProgram program = UserCode.open(config, command)) {
            // The output is not suppressed: that would take it from the running program too.
            StreamGraph graph = (StreamGraph) UserCode.build(program, config, parallelism, false);
            Built built = new Built(graph);
            AddedTaskManagers.noteCode(
                    NeededCode.of(graph).withReferences(program.getMainClassName(), program.getUserCodeClassLoader()));
            return built;
        }
    }

    private static boolean lacksMetaspace(double most) {
        if (isMetaspaceFull(most)) {
            System.gc(); // unloads the classes of earlier checks
        }
        return isMetaspaceFull(most);
    }

    private static boolean isMetaspaceFull(double most) {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Metaspace"))
                .map(MemoryPoolMXBean::getUsage)
                .anyMatch(usage -> usage.getMax() > 0 && usage.getUsed() > most * usage.getMax());
    }

    private static Map<String, Object> obstacle(String name) {
        return Map.of("obstacle", name);
    }
}
