package dev.waterwheel.launcher.probe;

import static dev.waterwheel.launcher.probe.StandInTask.standIn;

import dev.waterwheel.internals.Fields;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.flink.api.common.eventtime.TimestampAssigner;
import org.apache.flink.api.common.eventtime.TimestampAssignerSupplier;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkGeneratorSupplier;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.Output;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactoryUtil;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.util.Collector;
import org.apache.flink.util.IOUtils;
import org.apache.flink.util.InstantiationUtil;
import org.apache.flink.util.SimpleUserCodeClassLoader;
import org.apache.flink.util.clock.SystemClock;
import org.apache.flink.util.function.ThrowingConsumer;

/** Copies of the operators behind one source, each way up to the first that is no plain step. The rows that reach that are dropped. */
@SuppressWarnings("unchecked") // the rows only pass through
public final class StepChain implements AutoCloseable {
    private final StreamGraph graph;
    private final ClassLoader classes;
    private final Predicate<String> isStep;
    private final StandInTask task;
    private final List<AutoCloseable> opened = new ArrayList<>();
    private final Map<String, Object> context;

    private final TimestampAssigner<Object> timestamps;
    private final WatermarkGenerator<Object> watermarks;
    private final WatermarkOutput nowhere = standIn(WatermarkOutput.class, Map.of());
    private final Output<StreamRecord<Object>> first;

    /** Carries the failure of a step through the format that has called it. */
    public static final class StepFailed extends RuntimeException {
        private static final long serialVersionUID = 1;

        StepFailed(Exception cause) {
            super(cause);
        }
    }

    /** Takes which classes of operators are plain steps. */
    public StepChain(StreamGraph graph, StreamNode source, Predicate<String> isStep, ClassLoader classes)
            throws Exception {
        this.graph = graph;
        this.classes = classes;
        this.isStep = isStep;
        task = StandInTask.create(graph, classes);
        context = Map.of(
                "getMetricGroup", new UnregisteredMetricsGroup(),
                "getUserCodeClassLoader", SimpleUserCodeClassLoader.create(classes),
                "getInputActivityClock", SystemClock.getInstance());
        WatermarkStrategy<Object> strategy = (WatermarkStrategy<Object>)
                Fields.find(source.getOperatorFactory(), WatermarkStrategy.class::isInstance).stream()
                        .findFirst()
                        .orElseGet(WatermarkStrategy::noWatermarks);
        timestamps = strategy.createTimestampAssigner(standIn(TimestampAssignerSupplier.Context.class, context));
        watermarks = strategy.createWatermarkGenerator(standIn(WatermarkGeneratorSupplier.Context.class, context));
        first = openStepsBehind(source);
    }

    /** What the source's format is opened with. */
    public DeserializationSchema.InitializationContext describeTask() {
        return standIn(DeserializationSchema.InitializationContext.class, context);
    }

    /** Has a format decode one record into the steps, as a task does. Throws what the job would fail with. */
    public void feed(ThrowingConsumer<Collector<Object>, Exception> decoding, long timestamp) throws Exception {
        decoding.accept(new Collector<>() {
            @Override
            public void collect(Object row) {
                long assigned;
                try {
                    assigned = timestamps.extractTimestamp(row, timestamp);
                    watermarks.onEvent(row, assigned, nowhere);
                } catch (RuntimeException e) {
                    throw new StepFailed(e);
                }
                first.collect(new StreamRecord<>(row, assigned));
            }

            @Override
            public void close() {}
        });
    }

    /** The output is a proxy, since each version of Flink adds methods for events that no step needs. */
    private Output<StreamRecord<Object>> openStepsBehind(StreamNode node) throws Exception {
        List<OneInputStreamOperator<Object, Object>> steps = new ArrayList<>();
        for (StreamEdge edge : node.getOutEdges()) {
            StreamNode next = graph.getTargetVertex(edge);
            if (isStep.test(
                    next.getOperatorFactory().getStreamOperatorClass(classes).getName())) {
                steps.add(openStep(next));
            }
        }
        return (Output<StreamRecord<Object>>) Proxy.newProxyInstance(
                classes, new Class<?>[] {Output.class}, (proxy, method, args) -> {
                    if (args != null && args[0] instanceof StreamRecord) {
                        passOn((StreamRecord<Object>) args[0], steps);
                    }
                    return null;
                });
    }

    private static void passOn(StreamRecord<Object> row, List<OneInputStreamOperator<Object, Object>> steps) {
        for (OneInputStreamOperator<Object, Object> step : steps) {
            try {
                step.processElement(row.copy(row.getValue()));
            } catch (Exception e) {
                throw new StepFailed(e);
            }
        }
    }

    private OneInputStreamOperator<Object, Object> openStep(StreamNode node) throws Exception {
        StreamConfig config = new StreamConfig(new Configuration());
        config.setOperatorID(new OperatorID());
        config.setOperatorName(node.getOperatorName());
        StreamOperatorFactory<Object> factory =
                (StreamOperatorFactory<Object>) InstantiationUtil.clone(node.getOperatorFactory(), classes);
        OneInputStreamOperator<Object, Object> step =
                StreamOperatorFactoryUtil.<Object, OneInputStreamOperator<Object, Object>>createOperator(
                                factory, task, config, openStepsBehind(node), null)
                        .f0;
        opened.add(step::close);
        step.open();
        return step;
    }

    @Override
    public void close() {
        IOUtils.closeAllQuietly(opened);
    }
}
