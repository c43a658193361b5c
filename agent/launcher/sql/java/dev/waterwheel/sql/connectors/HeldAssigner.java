package dev.waterwheel.sql.connectors;

import static dev.waterwheel.internals.GraphMembers.OPERATOR_OUTPUT;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.Output;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;

/** Flink's operator that makes watermarks behind a source. The reader in the same task can hold them. */
public final class HeldAssigner extends AbstractStreamOperatorFactory<Object>
        implements OneInputStreamOperatorFactory<Object, Object> {
    private static final long serialVersionUID = 1;
    private static final ThreadLocal<List<Object>> OF_TASK = ThreadLocal.withInitial(ArrayList::new);

    private final AbstractStreamOperatorFactory<Object> assigner;

    public HeldAssigner(AbstractStreamOperatorFactory<Object> assigner) {
        this.assigner = assigner;
        setChainingStrategy(assigner.getChainingStrategy());
    }

    @Override
    public <T extends StreamOperator<Object>> T createStreamOperator(StreamOperatorParameters<Object> parameters) {
        assigner.setProcessingTimeService(processingTimeService);
        T operator = assigner.createStreamOperator(parameters);
        OF_TASK.get().add(operator);
        return operator;
    }

    @Override
    @SuppressWarnings("rawtypes")
    public Class<? extends StreamOperator> getStreamOperatorClass(ClassLoader classes) {
        return assigner.getStreamOperatorClass(classes);
    }

    /** Returns what releases each. */
    static List<Runnable> holdAllOfThisTask() {
        return OF_TASK.get().stream().map(Holding::new).collect(Collectors.toList());
    }

    /** Takes the place of an operator's output, whose methods differ between versions of Flink. */
    private static final class Holding implements InvocationHandler, Runnable {
        private final Object operator;
        private final Output<?> output;
        private Watermark held;
        private WatermarkStatus status = WatermarkStatus.ACTIVE;

        Holding(Object operator) {
            this.operator = operator;
            output = OPERATOR_OUTPUT.get(operator);
            OPERATOR_OUTPUT.set(
                    operator,
                    Proxy.newProxyInstance(Output.class.getClassLoader(), new Class<?>[] {Output.class}, this));
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
            Object element = args == null ? null : args[0];
            if (element instanceof WatermarkStatus) {
                status = (WatermarkStatus) element;
                return null;
            } else if (element instanceof Watermark && !element.equals(Watermark.MAX_WATERMARK)) {
                held = (Watermark) element;
                return null;
            }
            try {
                return method.invoke(output, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }

        @Override
        public void run() {
            OPERATOR_OUTPUT.set(operator, output);
            if (held != null) {
                output.emitWatermark(held);
            }
            output.emitWatermarkStatus(status);
        }
    }
}
