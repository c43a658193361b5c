import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Prints "plain> NUMBER COUNT" and "basket> NUMBER COUNT". COUNT is NUMBER + 1 for as long as no state is lost. The argument
 * names the state of the second count, whose List Flink 1.20 writes with Kryo.
 */
public class Baskets {
    public static class Plain {
        public int count;
    }

    public static class Basket extends Plain {
        public List<String> items = new ArrayList<>(List.of("item"));
    }

    static class Count<T extends Plain> extends RichMapFunction<Long, String> {
        private final String name;
        private final Class<T> type;
        private transient ValueState<T> state;

        Count(String name, Class<T> type) {
            this.name = name;
            this.type = type;
        }

        @Override
        public void open(OpenContext context) {
            state = getRuntimeContext().getState(new ValueStateDescriptor<>(name, type));
        }

        @Override
        public String map(Long number) throws Exception {
            T value = state.value() == null ? type.getConstructor().newInstance() : state.value();
            value.count++;
            state.update(value);
            return number + " " + value.count;
        }
    }

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        DataGeneratorSource<Long> source = new DataGeneratorSource<>(n -> n, Long.MAX_VALUE, RateLimiterStrategy.perSecond(5), Types.LONG);
        DataStream<Long> numbers = env.fromSource(source, WatermarkStrategy.noWatermarks(), "numbers").uid("numbers").keyBy(n -> 0);
        numbers.map(new Count<>("plain", Plain.class), Types.STRING).uid("plain").print("plain");
        numbers.map(new Count<>(args[0], Basket.class), Types.STRING).uid("fill").print("basket");
        env.execute();
    }
}
