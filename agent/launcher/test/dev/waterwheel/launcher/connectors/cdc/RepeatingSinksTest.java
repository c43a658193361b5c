package dev.waterwheel.launcher.connectors.cdc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.Consumer;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.PrintSink;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.junit.jupiter.api.Test;

class RepeatingSinksTest {
    private static String judge(Consumer<DataStream<String>> program) {
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration());
        DataStream<String> rows = env.fromData(List.of("a"));
        program.accept(rows);
        env.fromData(List.of("b")).sinkTo(new PrintSink<>()).name("other");
        StreamGraph graph = env.getStreamGraph();
        RepeatingSinks sinks = new RepeatingSinks(graph, graph.getStreamNode(rows.getId()));
        return sinks.names + " " + sinks.followState;
    }

    private static DataStream<String> sum(DataStream<String> rows) {
        return rows.keyBy(row -> row).reduce(String::concat);
    }

    @Test
    void onlyTheSinksWithoutTransactionsOfThisSourceCount() {
        FileSink<String> files = FileSink.forRowFormat(new Path("file:/out"), new SimpleStringEncoder<String>())
                .build();
        assertEquals("[] false", judge(rows -> rows.sinkTo(files)));
        assertEquals("[copy] false", judge(rows -> {
            rows.keyBy(row -> row).sinkTo(new PrintSink<>()).name("copy");
            sum(rows).sinkTo(files);
        }));
        assertEquals(
                "[totals] true",
                judge(rows -> sum(rows).sinkTo(new PrintSink<>()).name("totals")));
    }
}
