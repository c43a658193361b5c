package dev.waterwheel.oracle;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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
import org.apache.flink.table.data.RowData;

/** Reads an {@link Input}, and has its position in Flink's state. */
final class InputSource implements Source<RowData, InputSource.Position, InputSource.Position> {
    /** The readers that wait for the edit. */
    static final AtomicInteger WAITING = new AtomicInteger();

    /** False: readers wait after the first half. True: they read on, and end. */
    static volatile boolean edited;

    private static final long serialVersionUID = 1;

    private final Input input;
    private final long seed;

    InputSource(Input input, long seed) {
        this.input = input;
        this.seed = seed;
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
        return new Reader(input.rows(seed));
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

    private static final class Reader implements SourceReader<RowData, Position> {
        private final List<List<RowData>> changes;
        private int next;
        private boolean waiting;

        Reader(List<List<RowData>> changes) {
            this.changes = changes;
        }

        @Override
        public InputStatus pollNext(ReaderOutput<RowData> output) {
            if (next < (edited ? Input.ROWS : Input.BEFORE_THE_EDIT)) {
                changes.get(next++).forEach(output::collect);
                return InputStatus.MORE_AVAILABLE;
            }
            if (!edited && !waiting) {
                waiting = true;
                WAITING.incrementAndGet();
            }
            return edited ? InputStatus.END_OF_INPUT : InputStatus.NOTHING_AVAILABLE;
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            return waiting ? new CompletableFuture<>() : CompletableFuture.completedFuture(null);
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
