package dev.waterwheel.sql.connectors;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.io.InputStatus;

/** A connector's reader that holds event time until it has read its part of a replay. So no row of the replay is late. */
public abstract class ReplayingReader<S extends SourceSplit> implements SourceReader<Object, S> {
    /** The agent reads these gauges. The replay has ended when the parts that all readers have done add up to its parts. */
    public static final String PARTS = "replayParts";

    public static final String PARTS_DONE = "replayPartsDone";
    public static final String READ = "replayRead";
    public static final String SKIPPED = "replaySkipped";

    public final SourceReader<Object, S> reader;

    private volatile boolean holds;
    private List<Runnable> releases = List.of();

    public ReplayingReader(SourceReader<Object, S> reader) {
        this.reader = reader;
    }

    public final boolean holds() {
        return holds;
    }

    public final void hold() {
        if (!holds) {
            holds = true;
            releases = HeldAssigner.holdAllOfThisTask();
        }
    }

    public final void release() {
        holds = false;
        releases.forEach(Runnable::run);
        releases = List.of();
    }

    @Override
    public void start() {
        reader.start();
    }

    @Override
    public InputStatus pollNext(ReaderOutput<Object> output) throws Exception {
        return reader.pollNext(output);
    }

    @Override
    public List<S> snapshotState(long checkpoint) {
        return reader.snapshotState(checkpoint);
    }

    @Override
    public CompletableFuture<Void> isAvailable() {
        return reader.isAvailable();
    }

    @Override
    public void addSplits(List<S> splits) {
        reader.addSplits(splits);
    }

    @Override
    public void notifyNoMoreSplits() {
        reader.notifyNoMoreSplits();
    }

    @Override
    public void handleSourceEvents(SourceEvent event) {
        reader.handleSourceEvents(event);
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) throws Exception {
        reader.notifyCheckpointComplete(checkpoint);
    }

    @Override
    public void notifyCheckpointAborted(long checkpoint) throws Exception {
        reader.notifyCheckpointAborted(checkpoint);
    }

    @Override
    public void pauseOrResumeSplits(Collection<String> paused, Collection<String> resumed) {
        reader.pauseOrResumeSplits(paused, resumed);
    }

    @Override
    public void close() throws Exception {
        reader.close();
    }
}
