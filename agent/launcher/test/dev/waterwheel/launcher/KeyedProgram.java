package dev.waterwheel.launcher;

import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/** A program in one class file, with code of its own in an operator and in a key. */
public final class KeyedProgram {
    private KeyedProgram() {}

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        env.fromSequence(1, 9)
                .map(number -> number + 1)
                .keyBy(number -> number % 2)
                .reduce(Long::sum)
                .sinkTo(new DiscardingSink<>());
        env.execute();
    }
}
