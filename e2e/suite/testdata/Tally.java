import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.functions.RichMapFunction;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.BasePathBucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;
import org.apache.flink.util.StringUtils;

/**
 * Reads records "n,key" from Kafka, and writes the rows that soak.Account describes to files.
 * The arguments are brokers, topic, directory and version. A negative version fails at each record.
 */
public class Tally extends RichMapFunction<String, String> {
    private static final int HASHES_PER_KEY = 16;

    private final int version;
    private transient ValueState<Tuple2<Long, String>> countAndText;

    Tally(int version) {
        this.version = version;
    }

    public static void main(String[] args) throws Exception {
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        KafkaSource<String> records = KafkaSource.<String>builder()
                .setBootstrapServers(args[0])
                .setTopics(args[1])
                .setValueOnlyDeserializer(new SimpleStringSchema())
                .build();
        FileSink<String> files = FileSink.forRowFormat(new Path(args[2]), new SimpleStringEncoder<String>())
                .withBucketAssigner(new BasePathBucketAssigner<>())
                .withRollingPolicy(OnCheckpointRollingPolicy.build())
                .build();
        env.fromSource(records, WatermarkStrategy.noWatermarks(), "records").uid("records")
                .keyBy(record -> record.split(",")[1])
                .map(new Tally(Integer.parseInt(args[3]))).uid("tally")
                .sinkTo(files).uid("files");
        env.execute("tally");
    }

    @Override
    public void open(OpenContext context) {
        countAndText = getRuntimeContext().getState(new ValueStateDescriptor<>("tally", Types.TUPLE(Types.LONG, Types.STRING)));
    }

    @Override
    public String map(String record) throws Exception {
        if (version < 0) {
            throw new IllegalStateException("version " + version + " is broken");
        }
        long n = Long.parseLong(record.split(",")[0]);
        long key = Long.parseLong(record.split(",")[1]);
        Tuple2<Long, String> kept = countAndText.value();
        if (kept == null) {
            kept = Tuple2.of(0L, n == key ? textOf(key) : ""); // a later record can have the text only from the state
        }
        kept.f0++;
        countAndText.update(kept);
        return n + "," + kept.f0 + "," + hash("SHA-256", kept.f1).substring(0, 16) + "," + version;
    }

    private static String textOf(long key) throws Exception {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < HASHES_PER_KEY; i++) {
            text.append(hash("SHA-512", Long.toString(key * HASHES_PER_KEY + i)));
        }
        return text.toString();
    }

    private static String hash(String algorithm, String text) throws Exception {
        return StringUtils.byteToHexString(MessageDigest.getInstance(algorithm).digest(text.getBytes(StandardCharsets.UTF_8)));
    }
}
