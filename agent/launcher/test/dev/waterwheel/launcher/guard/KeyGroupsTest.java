package dev.waterwheel.launcher.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.junit.jupiter.api.Test;

class KeyGroupsTest {
    /** Two tasks: the source, and a sum with its sink. */
    private static StreamGraph graph(Consumer<StreamExecutionEnvironment> settings) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment();
        env.setParallelism(2);
        settings.accept(env);
        env.fromSequence(0, 9).keyBy(n -> n, Types.LONG).reduce(Long::sum).sinkTo(new DiscardingSink<>());
        return env.getStreamGraph();
    }

    private static List<JobVertex> tasks(StreamGraph graph) {
        return graph.getJobGraph().getVerticesSortedTopologicallyFromSources();
    }

    private static List<Integer> groups(StreamGraph graph) {
        return tasks(graph).stream().map(JobVertex::getMaxParallelism).collect(Collectors.toList());
    }

    private static List<Integer> ofNewJob(Consumer<StreamExecutionEnvironment> settings) {
        StreamGraph graph = graph(settings);
        KeyGroups.set(graph, 720, Map.of());
        return groups(graph);
    }

    /** Takes the max parallelism that the operators of each task have in the snapshot; 0: they are new. */
    private static List<Integer> afterRestore(int... saved) {
        Map<String, Integer> snapshot = new HashMap<>();
        List<JobVertex> tasks = tasks(graph(env -> {}));
        for (int i = 0; i < saved.length; i++) {
            int max = saved[i];
            if (max > 0) {
                tasks.get(i)
                        .getOperatorIDs()
                        .forEach(id -> snapshot.put(id.getGeneratedOperatorID().toHexString(), max));
            }
        }
        StreamGraph graph = graph(env -> {});
        KeyGroups.continueFrom(graph, snapshot);
        return groups(graph);
    }

    @Test
    void aNewJobGetsThemUnlessItsOwnerChose() {
        assertEquals(List.of(720, 720), ofNewJob(env -> {}));
        assertEquals(List.of(64, 64), ofNewJob(env -> env.setMaxParallelism(64)));
        assertEquals(List.of(-1, -1), ofNewJob(env -> env.setParallelism(800)));
        assertEquals(List.of(-1, -1), ofNewJob(env -> env.setRuntimeMode(RuntimeExecutionMode.BATCH)));
    }

    @Test
    void anOperatorThatRunsAloneKeepsTheNumberOfTheTaskThatItWasIn() {
        for (int saved : List.of(1, 128, 720)) {
            StreamExecutionEnvironment env = new StreamExecutionEnvironment();
            env.setParallelism(2);
            env.fromSequence(0, 9).map(n -> n, Types.LONG).forceNonParallel().sinkTo(new DiscardingSink<>());
            StreamGraph graph = env.getStreamGraph();
            String committer = tasks(graph).get(1).getID().toHexString();

            KeyGroups.continueFrom(graph, Map.of(committer, saved));
            assertEquals(saved, groups(graph).get(1));
            assertEquals(1, tasks(graph).get(1).getParallelism());
        }
    }

    @Test
    void aSnapshotDecides() {
        assertEquals(List.of(720, 720), afterRestore(720, 720));
        assertEquals(List.of(5040, 5040), afterRestore(5040, 0));
        assertEquals(List.of(720, -1), afterRestore(720, 128));
        assertEquals(List.of(-1, -1), afterRestore(128, 0));
    }
}
