package dev.waterwheel.sql.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.DESERIALIZE;
import static dev.waterwheel.internals.ConnectorMembers.RECORD_FORMAT;
import static dev.waterwheel.internals.GraphMembers.REPLAYED_SOURCE;
import static dev.waterwheel.internals.GraphMembers.SOURCE_WATERMARKS;

import dev.waterwheel.sql.connectors.ReplayedSource;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.api.common.eventtime.TimestampAssigner;
import org.apache.flink.api.common.eventtime.TimestampAssignerSupplier;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkAlignmentParams;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkGeneratorSupplier;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** Kafka's source with an {@link Account} for each partition. Each task has its own copy of this object. */
public final class ReplayedTopics extends ReplayedSource<SourceSplit, Object> {
    private static final long serialVersionUID = 1;

    /** By the id of each split: the first offset of the replay, and its end. */
    final Map<String, long[]> ranges;

    /** Of the splits that this task has. */
    final Map<String, Account> accounts = new ConcurrentHashMap<>();

    private transient TopicReader reader;

    ReplayedTopics(Source<Object, SourceSplit, Object> kafka, Map<String, long[]> ranges) {
        super(kafka);
        this.ranges = ranges;
    }

    static void install(Object operator, Map<String, long[]> ranges, boolean holdsEventTime) {
        ReplayedTopics topics = new ReplayedTopics(REPLAYED_SOURCE.get(operator), ranges);
        REPLAYED_SOURCE.set(operator, topics);
        if (holdsEventTime) {
            SOURCE_WATERMARKS.set(operator, topics.held(SOURCE_WATERMARKS.get(operator)));
        }
    }

    @Override
    public SourceReader<Object, SourceSplit> createReader(SourceReaderContext context) throws Exception {
        Object format = RECORD_FORMAT.get(source);
        ClassLoader classes = source.getClass().getClassLoader();
        RECORD_FORMAT.set(
                source,
                Proxy.newProxyInstance(
                        classes, new Class<?>[] {DESERIALIZE.ownerIn(classes)}, (proxy, method, args) -> {
                            if (method.getName().equals(DESERIALIZE.name) && reader.holds()) {
                                reader.count(args[0]);
                            }
                            try {
                                return method.invoke(format, args);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
        reader = new TopicReader(this, context);
        return reader;
    }

    @Override
    public SimpleVersionedSerializer<SourceSplit> getSplitSerializer() {
        SimpleVersionedSerializer<SourceSplit> splits = source.getSplitSerializer();
        return new SimpleVersionedSerializer<>() {
            @Override
            public int getVersion() {
                return splits.getVersion();
            }

            @Override
            public byte[] serialize(SourceSplit split) throws IOException {
                Account account = accounts.get(split.splitId());
                return account == null ? splits.serialize(split) : account.appendedTo(splits.serialize(split));
            }

            @Override
            public SourceSplit deserialize(int version, byte[] bytes) throws IOException {
                SourceSplit split = splits.deserialize(version, bytes);
                accounts.compute(split.splitId(), (id, earlier) -> Account.behind(bytes));
                return split;
            }
        };
    }

    /** The source's watermarks, which go into the accounts for as long as the reader holds event time. */
    private WatermarkStrategy<Object> held(WatermarkStrategy<Object> watermarks) {
        return new WatermarkStrategy<>() {
            private static final long serialVersionUID = 1;

            @Override
            public WatermarkGenerator<Object> createWatermarkGenerator(WatermarkGeneratorSupplier.Context context) {
                return new Held(watermarks.createWatermarkGenerator(context));
            }

            @Override
            public TimestampAssigner<Object> createTimestampAssigner(TimestampAssignerSupplier.Context context) {
                return watermarks.createTimestampAssigner(context);
            }

            @Override
            public WatermarkAlignmentParams getAlignmentParameters() {
                return watermarks.getAlignmentParameters();
            }
        };
    }

    private final class Held implements WatermarkGenerator<Object>, WatermarkOutput {
        private final WatermarkGenerator<Object> generator;

        Held(WatermarkGenerator<Object> generator) {
            this.generator = generator;
        }

        @Override
        public void onEvent(Object row, long time, WatermarkOutput output) {
            if (reader.holds()) {
                generator.onEvent(row, time, this);
                generator.onPeriodicEmit(this);
            } else {
                generator.onEvent(row, time, output);
            }
        }

        @Override
        public void onPeriodicEmit(WatermarkOutput output) {
            if (!reader.holds()) {
                generator.onPeriodicEmit(output);
            }
        }

        @Override
        public void emitWatermark(Watermark watermark) {
            reader.noteWatermark(watermark.getTimestamp());
        }

        @Override
        public void markIdle() {}

        @Override
        public void markActive() {}
    }
}
