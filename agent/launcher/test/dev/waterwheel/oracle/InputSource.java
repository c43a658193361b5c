package dev.waterwheel.oracle;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkGeneratorSupplier;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.Row;
import org.apache.flink.util.clock.RelativeClock;
import org.apache.flink.util.clock.SystemClock;

/** Reads an {@link Input}, and has its position in Flink's state. */
final class InputSource implements Source<RowData, InputSource.Position, InputSource.Position> {
    /** When the first half of the input is read. */
    enum FirstHalf {
        BEFORE_THE_EDIT,
        AFTER_THE_EDIT,
        NEVER
    }

    private static final long serialVersionUID = 1;

    private final Input input;
    private final String data;
    private final long seed;

    /** For each half of the input. */
    private final List<Decoder> decoders;

    private final FirstHalf firstHalf;
    private final WatermarkStrategy<RowData> watermarks;

    InputSource(
            Input input,
            String data,
            long seed,
            List<Decoder> decoders,
            FirstHalf firstHalf,
            WatermarkStrategy<RowData> watermarks) {
        this.input = input;
        this.data = data;
        this.seed = seed;
        this.decoders = decoders;
        this.firstHalf = firstHalf;
        this.watermarks = watermarks;
    }

    static final class Position implements SourceSplit {
        final int next;

        Position(int next) {
            this.next = next;
        }

        @Override
        public String splitId() {
            return "all";
        }
    }

    @Override
    public Boundedness getBoundedness() {
        return Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<RowData, Position> createReader(SourceReaderContext context) {
        return new Reader(context);
    }

    @Override
    public SplitEnumerator<Position, Position> createEnumerator(SplitEnumeratorContext<Position> context) {
        return new NoEnumerator();
    }

    @Override
    public SplitEnumerator<Position, Position> restoreEnumerator(
            SplitEnumeratorContext<Position> context, Position saved) {
        return new NoEnumerator();
    }

    @Override
    public SimpleVersionedSerializer<Position> getSplitSerializer() {
        return new Serializer();
    }

    @Override
    public SimpleVersionedSerializer<Position> getEnumeratorCheckpointSerializer() {
        return new Serializer();
    }

    private final class Reader implements SourceReader<RowData, Position>, WatermarkGeneratorSupplier.Context {
        private final List<List<Row>> changes = input.changes(data, seed);
        private final SourceReaderContext context;
        private final WatermarkGenerator<RowData> generator;
        private int next = firstHalf == FirstHalf.NEVER ? Input.BEFORE_THE_EDIT : 0;
        private boolean waiting;

        Reader(SourceReaderContext context) {
            this.context = context;
            generator = watermarks.createWatermarkGenerator(this);
            Progress.READING.incrementAndGet();
        }

        @Override
        public InputStatus pollNext(ReaderOutput<RowData> output) throws InterruptedException {
            int half = Progress.half();
            if (half == 1 && (next >= Input.BEFORE_THE_EDIT || firstHalf == FirstHalf.AFTER_THE_EDIT)) {
                if (!waiting) {
                    waiting = true;
                    Progress.READING.decrementAndGet();
                }
                return InputStatus.NOTHING_AVAILABLE;
            } else if (next == Input.CHANGES) {
                return InputStatus.END_OF_INPUT;
            }
            if (Progress.uneven && ThreadLocalRandom.current().nextInt(8) == 0) {
                Thread.sleep(ThreadLocalRandom.current().nextInt(200));
            }
            for (Row record : changes.get(next++)) {
                RowData row = decoders.get(half - 1).decode(record);
                output.collect(row);
                generator.onEvent(row, Long.MIN_VALUE, output);
                generator.onPeriodicEmit(output);
            }
            return InputStatus.MORE_AVAILABLE;
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            return waiting ? Progress.edit : CompletableFuture.completedFuture(null);
        }

        @Override
        public MetricGroup getMetricGroup() {
            return context.metricGroup();
        }

        @Override
        public RelativeClock getInputActivityClock() {
            return SystemClock.getInstance();
        }

        @Override
        public List<Position> snapshotState(long checkpoint) {
            return List.of(new Position(next));
        }

        @Override
        public void addSplits(List<Position> restored) {
            next = restored.get(0).next;
        }

        @Override
        public void start() {}

        @Override
        public void notifyNoMoreSplits() {}

        @Override
        public void close() {}
    }

    /** There is one reader, and it knows its work. */
    private static final class NoEnumerator implements SplitEnumerator<Position, Position> {
        @Override
        public Position snapshotState(long checkpoint) {
            return new Position(0);
        }

        @Override
        public void start() {}

        @Override
        public void handleSplitRequest(int subtask, String host) {}

        @Override
        public void addSplitsBack(List<Position> splits, int subtask) {}

        @Override
        public void addReader(int subtask) {}

        @Override
        public void close() {}
    }

    private static final class Serializer implements SimpleVersionedSerializer<Position> {
        @Override
        public int getVersion() {
            return 1;
        }

        @Override
        public byte[] serialize(Position position) {
            return ByteBuffer.allocate(Integer.BYTES).putInt(position.next).array();
        }

        @Override
        public Position deserialize(int version, byte[] bytes) {
            return new Position(ByteBuffer.wrap(bytes).getInt());
        }
    }
}
