package dev.waterwheel.launcher.connectors.journal;

import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Restore;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.connectors.WatchedJob;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** All that it takes to add a source with its position and its lag, apart from one line in META-INF/services. */
public final class JournalConnector implements SourceConnector {
    @Override
    public Optional<AskedSource> watchPosition(Object part, WatchedJob job) {
        return part instanceof Journal ? Optional.of(new Asked(((Journal) part).file)) : Optional.empty();
    }

    @Override
    public Optional<Long> askEnd(AskedSource source, ClassLoader classes) throws IOException {
        return source instanceof Asked ? Optional.of(Journal.readEnd(((Asked) source).file)) : Optional.empty();
    }

    private static final class Asked extends AskedSource {
        private final String file;

        Asked(String file) {
            this.file = file;
        }

        /** The only split ends with its next number and its last one. */
        @Override
        public Long positionIn(OperatorState state) throws IOException {
            List<ByteBuffer> splits = elements(state, "SourceReaderState");
            return splits.isEmpty() ? null : splits.get(0).getLong(splits.get(0).limit() - 2 * Long.BYTES);
        }

        @Override
        public void ask(Restore restore, ClassLoader classes) throws IOException {
            Long saved = positionIn(restore.saved);
            long first = Journal.readFirst(file);
            if (saved != null && saved < first) {
                tellLostPosition("JournalCut", file, saved, first - saved, 0);
            }
        }
    }
}
