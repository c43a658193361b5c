package dev.waterwheel.launcher.connectors;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.junit.jupiter.api.Test;

class RecordStepsTest {
    private static final String READER = RecordStepsTest.class.getName() + ".invoke";
    private static final String OPERATORS = "org.apache.flink.streaming.api.operators.";
    private static final String CHAIN = "org.apache.flink.streaming.runtime.tasks.ChainingOutput.";
    private static final String CALC = CHAIN + "pushToOperator StreamExecCalc$7.processElement ";
    private static final String MAP = CHAIN + "pushToOperator " + OPERATORS + "StreamMap.processElement ";
    private static final String SINK =
            CALC + "org.apache.flink.streaming.runtime.operators.sink.SinkWriterOperator.processElement ";
    private static final String WRITE = "org.apache.flink.connector.kafka.sink.KafkaWriter.write ";

    private final RecordSteps steps;

    static class Parses implements MapFunction<Long, Long> {
        private static final long serialVersionUID = 1;

        @Override
        public Long map(Long value) {
            return value;
        }
    }

    static class Batches implements MapFunction<Long, Long>, CheckpointedFunction {
        private static final long serialVersionUID = 1;

        @Override
        public Long map(Long value) {
            return value;
        }

        @Override
        public void snapshotState(FunctionSnapshotContext context) {}

        @Override
        public void initializeState(FunctionInitializationContext context) {}
    }

    RecordStepsTest() {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        env.fromSequence(1, 2).map(new Parses()).map(new Batches()).print();
        steps = new RecordSteps(env.getStreamGraph());
    }

    @Test
    void aFormatAndStepsWithoutStateProveTheirRecord() {
        assertEquals("format", prove(thrownIn("a.Json.deserialize")));
        assertEquals("step", prove(thrownIn(CALC + "java.lang.Integer.parseInt")));
        assertEquals("step", prove(thrownIn(MAP + Parses.class.getName() + ".map")));
    }

    @Test
    void aSinkProvesOnlyTheRowThatItEncodes() {
        assertEquals("sink", prove(thrownIn(SINK + WRITE + "a.Schema.serialize")));
        assertEquals("", prove(thrownIn(SINK + WRITE + "a.KafkaWriter.checkAsyncException")));
        assertEquals("", prove(thrownIn(SINK + "a.ReducingUpsertWriter.flush " + WRITE + "a.Schema.serialize")));
        assertEquals("", prove(thrownIn(CALC + "a.SinkOperator.processElement a.JdbcOutputFormat.flush")));
    }

    @Test
    void batchesTimersAndCheckpointsWithinTheCallProveNothing() {
        for (String calls : List.of(
                CALC + "a.MapBundleOperator.processElement a.MapBundleOperator.finishBundle " + CALC,
                CHAIN + "emitWatermark a.WindowOperator.onEventTime " + CALC,
                CALC + "a.AsyncWaitOperator.processElement a.MailboxExecutorImpl.yield a.Task.triggerCheckpoint",
                CALC + OPERATORS + "ProcessOperator.processElement a.LookupJoinRunner.processElement",
                MAP + Batches.class.getName() + ".map " + MAP + Parses.class.getName() + ".map")) {
            assertEquals("", prove(thrownIn(calls)), calls);
        }
    }

    @Test
    void aCauseFromElsewhereProvesNothing() {
        Exception ofAnotherThread = new IOException();
        ofAnotherThread.setStackTrace(new StackTraceElement[] {new StackTraceElement("a.Sender", "run", null, -1)});
        assertEquals("", prove(thrownIn(CALC).initCause(ofAnotherThread)));
        assertEquals("", prove(thrownIn(CALC).initCause(new ConnectException())));
        assertEquals("", prove(thrownIn("io.confluent.kafka.schemaregistry.client.rest.RestService.getId")));
    }

    private String prove(Throwable failure) {
        return steps.prove(failure, RecordStepsTest.class).map(String::valueOf).orElse("");
    }

    /** Takes the calls after that of the reader, with spaces between them. */
    private static Throwable thrownIn(String calls) {
        List<StackTraceElement> stack = new ArrayList<>();
        for (String call : (READER + " " + calls).split(" ")) {
            int dot = call.lastIndexOf('.');
            stack.add(0, new StackTraceElement(call.substring(0, dot), call.substring(dot + 1), null, -1));
        }
        Throwable failure = new IOException();
        failure.setStackTrace(stack.toArray(StackTraceElement[]::new));
        return failure;
    }
}
