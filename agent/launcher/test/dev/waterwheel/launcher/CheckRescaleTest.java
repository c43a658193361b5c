package dev.waterwheel.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.launcher.cluster.Outline;
import java.util.List;
import java.util.function.Consumer;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.junit.jupiter.api.Test;

class CheckRescaleTest {
    private static StreamGraph graph(Consumer<StreamExecutionEnvironment> program, int parallelism) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment();
        env.setParallelism(parallelism);
        program.accept(env);
        return env.getStreamGraph();
    }

    private static String obstacle(Consumer<StreamExecutionEnvironment> program, int present, int wanted)
            throws Exception {
        StreamGraph running = graph(program, present);
        Outline.attach(running);
        JobID job = new JobID();
        Outline.register(job, running.getJobConfiguration());
        return CheckRescale.obstacleTo(
                Outline.of(job),
                new CheckRescale.Built(graph(program, present)),
                new CheckRescale.Built(graph(program, wanted)));
    }

    private static void sum(DataStream<Long> numbers) {
        numbers.keyBy(n -> n, Types.LONG).reduce(Long::sum).sinkTo(new DiscardingSink<>());
    }

    @Test
    void anOperatorKeepsAParallelismOfItsOwn() throws Exception {
        Consumer<StreamExecutionEnvironment> program =
                env -> sum(env.fromSequence(0, 9).setParallelism(2));
        assertEquals("", obstacle(program, 2, 4));
        assertEquals(List.of(2, 4, 4), new CheckRescale.Built(graph(program, 4)).parallelism);
    }

    @Test
    void aForwardEdgeMustStayOne() throws Exception {
        Consumer<StreamExecutionEnvironment> program =
                env -> sum(env.fromSequence(0, 9).setParallelism(1).map(n -> n + 1, Types.LONG));
        assertEquals("OtherGraph", obstacle(program, 1, 2));
        assertEquals("", obstacle(program, 2, 3));
    }

    @Test
    void aFunctionMustNotHoldTheParallelism() throws Exception {
        Consumer<StreamExecutionEnvironment> program = env -> {
            int tasks = env.getParallelism();
            sum(env.fromSequence(0, 9).map(n -> n % tasks, Types.LONG));
        };
        assertEquals("OtherCode", obstacle(program, 2, 3));
    }

    @Test
    void rowsInFlightNeedASavepoint() throws Exception {
        Consumer<StreamExecutionEnvironment> program = env -> {
            env.enableCheckpointing(1000).getCheckpointConfig().enableUnalignedCheckpoints();
            sum(env.fromSequence(0, 9));
        };
        assertEquals("Unaligned", obstacle(program, 2, 3));
    }
}
