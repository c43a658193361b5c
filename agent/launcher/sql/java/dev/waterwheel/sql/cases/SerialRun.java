package dev.waterwheel.sql.cases;

import static dev.waterwheel.internals.GraphMembers.TIMERS;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.common.io.RichInputFormat;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.runtime.checkpoint.SubTaskInitializationMetricsBuilder;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.streaming.api.graph.StreamConfig;
import org.apache.flink.streaming.api.graph.StreamEdge;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.apache.flink.streaming.api.graph.StreamingJobGraphGenerator;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.BoundedMultiInput;
import org.apache.flink.streaming.api.operators.BoundedOneInput;
import org.apache.flink.streaming.api.operators.Input;
import org.apache.flink.streaming.api.operators.InputSelectable;
import org.apache.flink.streaming.api.operators.InternalTimeServiceManagerImpl;
import org.apache.flink.streaming.api.operators.MultipleInputStreamOperator;
import org.apache.flink.streaming.api.operators.Output;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactoryUtil;
import org.apache.flink.streaming.api.operators.TwoInputStreamOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.apache.flink.util.InstantiationUtil;

/**
 * Runs the operators of a planned job one after another, in the thread of a task that lends them its state backend and memory.
 *
 * <p>As tasks of their own, the inputs of a join or a union would race, even two that come from one table. Here each operator takes
 * its events by their step, and those of one step by their edge. That is one of the orders that a cluster can have, and always the
 * same one.
 */
@SuppressWarnings({"unchecked", "rawtypes"})
public final class SerialRun {
    /** The step in which the inputs have ended. */
    public static final int END = Integer.MAX_VALUE;

    private final StreamGraph graph;
    private final StreamTask<Object, ?> task;
    private final ClassLoader classes = Thread.currentThread().getContextClassLoader();
    private final Map<Integer, StreamConfig> configs = new HashMap<>();

    /** The ids of the operators that a job runs in one task with the operator before them. */
    private final Set<Integer> chained = new HashSet<>();

    /** What each operator has emitted in this case, by its id. */
    private final Map<Integer, List<Event>> emitted = new HashMap<>();

    /** That runs now, or has failed. */
    public StreamNode node;

    public int step;

    /** An operator has set a timer of processing time. */
    public static final class NeedsClock extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** It breaks the chains of the graph, so that each operator has a configuration of its own. */
    public SerialRun(StreamGraph graph, StreamTask<?, ?> task) {
        this.graph = graph;
        this.task = (StreamTask<Object, ?>) task;
        graph.getStreamNodes().stream()
                .flatMap(operator -> operator.getInEdges().stream())
                .filter(edge -> StreamingJobGraphGenerator.isChainable(edge, graph))
                .forEach(edge -> chained.add(edge.getTargetId()));
        graph.getJobConfiguration().set(PipelineOptions.OPERATOR_CHAINING, false);
        for (JobVertex vertex : graph.getJobGraph().getVertices()) {
            StreamConfig config = new StreamConfig(vertex.getConfiguration());
            configs.put(config.getVertexID(), config);
        }
    }

    /** Starts a case. The events are those of the sources, by their ids. */
    public void begin(Map<Integer, List<Event>> sources) {
        emitted.clear();
        emitted.putAll(sources);
    }

    /** Runs all operators before one, and returns the events that reach it, with no more digits than their types have. */
    public List<Event> eventsInto(StreamNode target) throws Exception {
        List<Event> events = new ArrayList<>();
        arrivals(target, false).forEach(arrival -> events.add(arrival.event));
        return events;
    }

    List<Event> emittedBy(int operator) {
        return emitted.getOrDefault(operator, List.of());
    }

    private static final class Arrival {
        StreamEdge edge;
        Event event;
    }

    private List<Arrival> arrivals(StreamNode target, boolean isChained) throws Exception {
        List<Arrival> all = new ArrayList<>();
        for (StreamEdge edge : target.getInEdges()) {
            if (!emitted.containsKey(edge.getSourceId())) {
                emitted.put(edge.getSourceId(), run(graph.getSourceVertex(edge)));
            }
            TypeSerializer<Object> serializer = configs.get(edge.getSourceId()).getTypeSerializerOut(classes);
            for (Event event : emitted.get(edge.getSourceId())) {
                Arrival arrival = new Arrival();
                arrival.edge = edge;
                arrival.event = new Event(
                        event.step, isChained ? copy(event.element, serializer) : sent(event.element, serializer));
                all.add(arrival);
            }
        }
        all.sort(Comparator.comparingInt(arrival -> arrival.event.step));
        return all;
    }

    /** Operators reuse and change their rows. */
    private static Object copy(Object element, TypeSerializer<Object> serializer) {
        if (element instanceof Watermark) {
            return element;
        }
        StreamRecord<Object> record = (StreamRecord<Object>) element;
        return record.copy(serializer.copy(record.getValue()));
    }

    /**
     * Gives a row the binary form that it has after the network, which some operators need. It also cuts a TIMESTAMP(3) to three
     * digits, while a chain keeps all that the format has read.
     */
    private static Object sent(Object element, TypeSerializer<Object> serializer) throws Exception {
        if (element instanceof Watermark) {
            return element;
        }
        StreamRecord<Object> record = (StreamRecord<Object>) element;
        byte[] bytes = InstantiationUtil.serializeToByteArray(serializer, record.getValue());
        return record.copy(InstantiationUtil.deserializeFromByteArray(serializer, bytes));
    }

    private List<Event> run(StreamNode next) throws Exception {
        List<Arrival> arrivals = arrivals(next, chained.contains(next.getId()));
        List<Event> events = new ArrayList<>();
        StreamConfig config = configs.get(next.getId());
        Output<StreamRecord<Object>> output = into(events, config);
        node = next;
        step = END;
        StreamOperatorFactory<Object> factory = config.getStreamOperatorFactory(classes);
        StreamOperator<Object> operator = StreamOperatorFactoryUtil.<Object, StreamOperator<Object>>createOperator(
                        FixedClock.within(factory), task, config, output, null)
                .f0;
        if (next.getInputFormat() != null) {
            emitValues((AbstractStreamOperator<?>) operator, output);
            return events;
        }
        try {
            operator.initializeState(task.createStreamTaskStateInitializer(new SubTaskInitializationMetricsBuilder(0)));
            operator.open();
            feed(operator, arrivals);
            operator.finish();
        } finally {
            operator.close();
        }
        return events;
    }

    /** The rows of VALUES come before all others, and then their source ends. */
    private void emitValues(AbstractStreamOperator<?> operator, Output<StreamRecord<Object>> output) throws Exception {
        RichInputFormat values = (RichInputFormat) InstantiationUtil.clone(node.getInputFormat(), classes);
        values.setRuntimeContext(operator.getRuntimeContext());
        values.open(values.createInputSplits(1)[0]);
        step = -1;
        while (!values.reachedEnd()) {
            output.collect(new StreamRecord<>(values.nextRecord(null)));
        }
        output.emitWatermark(Watermark.MAX_WATERMARK);
    }

    /** A proxy, since each version of Flink adds methods for events that SQL does not need. */
    private Output<StreamRecord<Object>> into(List<Event> events, StreamConfig config) {
        TypeSerializer<Object> serializer = config.getTypeSerializerOut(classes);
        return (Output) Proxy.newProxyInstance(classes, new Class<?>[] {Output.class}, (proxy, method, args) -> {
            if (args != null && (args[0] instanceof StreamRecord || args[0] instanceof Watermark)) {
                events.add(new Event(step, copy(args[0], serializer)));
            }
            return null;
        });
    }

    /** A join of a batch job reads one input to its end first. All other operators read their inputs together. */
    private void feed(StreamOperator<?> operator, List<Arrival> arrivals) throws Exception {
        List<Integer> open = new ArrayList<>();
        node.getInEdges().stream().map(SerialRun::inputOf).distinct().sorted().forEach(open::add);
        while (!open.isEmpty()) {
            List<Integer> selected = new ArrayList<>(open);
            if (operator instanceof InputSelectable) {
                selected.removeIf(
                        input -> !((InputSelectable) operator).nextSelection().isInputSelected(input));
            }
            if (selected.isEmpty()) {
                throw new IllegalStateException(node.getOperatorName() + " waits for an input that has ended");
            }
            Map<StreamEdge, Long> watermarks = new HashMap<>();
            for (Arrival arrival : arrivals) {
                if (selected.contains(inputOf(arrival.edge))) {
                    take(operator, arrival, watermarks);
                }
            }
            step = END;
            for (int input : selected) {
                end(operator, input);
            }
            open.removeAll(selected);
        }
    }

    private void take(StreamOperator<?> operator, Arrival arrival, Map<StreamEdge, Long> watermarks) throws Exception {
        int input = inputOf(arrival.edge);
        step = arrival.event.step;
        if (arrival.event.element instanceof StreamRecord) {
            process(operator, input, (StreamRecord) arrival.event.element);
        } else {
            long before = watermarkOf(input, watermarks);
            watermarks.merge(arrival.edge, ((Watermark) arrival.event.element).getTimestamp(), Math::max);
            long now = watermarkOf(input, watermarks);
            if (now > before) {
                advance(operator, input, new Watermark(now));
            }
        }
        if (operator.getClass().getSimpleName().equals("AsyncWaitOperator")) {
            end(operator, input); // waits for the function's answer, which so belongs to this step
        }
        if (hasTimersOfTheClock(operator)) {
            throw new NeedsClock();
        }
    }

    /** The input of a union has several edges. */
    private long watermarkOf(int input, Map<StreamEdge, Long> watermarks) {
        return node.getInEdges().stream()
                .filter(edge -> inputOf(edge) == input)
                .mapToLong(edge -> watermarks.getOrDefault(edge, Long.MIN_VALUE))
                .min()
                .orElseThrow();
    }

    private static boolean hasTimersOfTheClock(StreamOperator<?> operator) {
        Object timers = TIMERS.ofAny(operator);
        return timers instanceof InternalTimeServiceManagerImpl
                && ((InternalTimeServiceManagerImpl<?>) timers).numProcessingTimeTimers() > 0;
    }

    /** From 1. */
    private static int inputOf(StreamEdge edge) {
        return Math.max(edge.getTypeNumber(), 1);
    }

    private static Input input(StreamOperator<?> operator, int input) {
        return operator instanceof MultipleInputStreamOperator
                ? ((MultipleInputStreamOperator<?>) operator).getInputs().get(input - 1)
                : (Input) operator;
    }

    private static void process(StreamOperator<?> operator, int input, StreamRecord record) throws Exception {
        if (!(operator instanceof TwoInputStreamOperator)) {
            input(operator, input).setKeyContextElement(record);
            input(operator, input).processElement(record);
        } else if (input == 1) {
            operator.setKeyContextElement1(record);
            ((TwoInputStreamOperator) operator).processElement1(record);
        } else {
            operator.setKeyContextElement2(record);
            ((TwoInputStreamOperator) operator).processElement2(record);
        }
    }

    private static void advance(StreamOperator<?> operator, int input, Watermark watermark) throws Exception {
        if (!(operator instanceof TwoInputStreamOperator)) {
            input(operator, input).processWatermark(watermark);
        } else if (input == 1) {
            ((TwoInputStreamOperator) operator).processWatermark1(watermark);
        } else {
            ((TwoInputStreamOperator) operator).processWatermark2(watermark);
        }
    }

    private static void end(StreamOperator<?> operator, int input) throws Exception {
        if (operator instanceof BoundedMultiInput) {
            ((BoundedMultiInput) operator).endInput(input);
        } else if (operator instanceof BoundedOneInput) {
            ((BoundedOneInput) operator).endInput();
        }
    }
}
