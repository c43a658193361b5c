package dev.waterwheel.sql.connectors.files;

import static dev.waterwheel.internals.ConnectorMembers.FILE_ASSIGNER;

import dev.waterwheel.sql.connectors.ReplayedSource;
import dev.waterwheel.sql.connectors.ReplayingReader;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.Callable;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.connector.file.src.FileSourceSplit;
import org.apache.flink.connector.file.src.assigners.FileSplitAssigner;

/** Reads files in the order of their times, and holds event time until all are read that a replay began with. */
public final class ReplayedFiles extends ReplayedSource<FileSourceSplit, Object> {
    private static final long serialVersionUID = 1;

    /** The time of the newest of those files. */
    private final long newest;

    ReplayedFiles(Source<Object, FileSourceSplit, Object> files, long newest) {
        super(files);
        this.newest = newest;
    }

    /** Tells a reader that asks for a split that none of the replay waits. */
    private static final class NoneWaits implements SourceEvent {
        private static final long serialVersionUID = 1;
    }

    private boolean isReplayed(FileSourceSplit split) {
        return split != null && split.fileModificationTime() <= newest;
    }

    @Override
    public SourceReader<Object, FileSourceSplit> createReader(SourceReaderContext context) throws Exception {
        return new ReplayingReader<>(source.createReader(context)) {
            @Override
            public void start() {
                hold();
                context.metricGroup().gauge(PARTS, context::currentParallelism);
                context.metricGroup().gauge(PARTS_DONE, () -> holds() ? 0 : 1);
                super.start();
            }

            @Override
            public void handleSourceEvents(SourceEvent event) {
                // After a rescale a reader can have several splits, and it asks after each.
                if (holds() && reader.snapshotState(-1).stream().noneMatch(ReplayedFiles.this::isReplayed)) {
                    release();
                }
            }
        };
    }

    @Override
    public SplitEnumerator<FileSourceSplit, Object> createEnumerator(SplitEnumeratorContext<FileSourceSplit> context)
            throws Exception {
        return new OldestFirst(context, () -> source.createEnumerator(context));
    }

    @Override
    public SplitEnumerator<FileSourceSplit, Object> restoreEnumerator(
            SplitEnumeratorContext<FileSourceSplit> context, Object saved) throws Exception {
        return new OldestFirst(context, () -> source.restoreEnumerator(context, saved));
    }

    private final class OldestFirst implements SplitEnumerator<FileSourceSplit, Object>, FileSplitAssigner {
        private final PriorityQueue<FileSourceSplit> waiting =
                new PriorityQueue<>(Comparator.comparingLong(FileSourceSplit::fileModificationTime)
                        .thenComparing(split -> split.path().toString())
                        .thenComparingLong(FileSourceSplit::offset));
        private final SplitEnumeratorContext<FileSourceSplit> context;
        private final SplitEnumerator<FileSourceSplit, Object> enumerator;

        OldestFirst(
                SplitEnumeratorContext<FileSourceSplit> context,
                Callable<SplitEnumerator<FileSourceSplit, Object>> create)
                throws Exception {
            this.context = context;
            FILE_ASSIGNER.set(source, (FileSplitAssigner.Provider) splits -> {
                addSplits(splits);
                return this;
            });
            enumerator = create.call();
        }

        @Override
        public void handleSplitRequest(int subtask, String host) {
            if (!isReplayed(waiting.peek()) && context.registeredReaders().containsKey(subtask)) {
                context.sendEventToSourceReader(subtask, new NoneWaits());
            }
            enumerator.handleSplitRequest(subtask, host);
        }

        @Override
        public Optional<FileSourceSplit> getNext(String host) {
            return Optional.ofNullable(waiting.poll());
        }

        @Override
        public void addSplits(Collection<FileSourceSplit> splits) {
            waiting.addAll(splits);
        }

        @Override
        public Collection<FileSourceSplit> remainingSplits() {
            return waiting;
        }

        @Override
        public void start() {
            enumerator.start();
        }

        @Override
        public void addSplitsBack(List<FileSourceSplit> splits, int subtask) {
            enumerator.addSplitsBack(splits, subtask);
        }

        @Override
        public void addReader(int subtask) {
            enumerator.addReader(subtask);
        }

        @Override
        public Object snapshotState(long checkpoint) throws Exception {
            return enumerator.snapshotState(checkpoint);
        }

        @Override
        public void close() throws IOException {
            enumerator.close();
        }
    }
}
