import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/** Takes a directory and some uids. For each uid an operator counts rows in its state, and appends each count to DIRECTORY/UID. */
public class Counts {
    static class Count extends RichMapFunction<Long, Long> {
        private final String file;
        private transient ValueState<Long> state;

        Count(String file) {
            this.file = file;
        }

        @Override
        public void open(OpenContext context) throws Exception {
            Files.createDirectories(Path.of(file).getParent());
            state = getRuntimeContext().getState(new ValueStateDescriptor<>("count", Types.LONG));
        }

        @Override
        public Long map(Long number) throws Exception {
            state.update(state.value() == null ? 1 : state.value() + 1);
            Files.writeString(Path.of(file), state.value() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            return number;
        }
    }

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        DataGeneratorSource<Long> source = new DataGeneratorSource<>(n -> n, Long.MAX_VALUE, RateLimiterStrategy.perSecond(5), Types.LONG);
        DataStream<Long> numbers = env.fromSource(source, WatermarkStrategy.noWatermarks(), "numbers").uid("numbers").keyBy(n -> 0);
        for (String uid : List.of(args).subList(1, args.length)) {
            numbers.map(new Count(args[0] + "/" + uid)).uid(uid).sinkTo(new DiscardingSink<>());
        }
        env.execute();
    }
}
