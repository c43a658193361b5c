package dev.waterwheel.launcher.connectors.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.api.connector.source.lib.util.IteratorSourceReader;
import org.apache.flink.core.io.InputStatus;

/** A source that only tests know. Its system is a file with two numbers: that of its first record, and its end. */
final class Journal extends NumberSequenceSource {
    private static final long serialVersionUID = 1L;

    /** How many records the readers of this process have sent. It has one writer. */
    static volatile long sent;

    final String file;

    Journal(String file) {
        super(0, 1_000);
        this.file = file;
    }

    static long readFirst(String file) throws IOException {
        return Long.parseLong(Files.readString(Path.of(file)).split(" ")[0]);
    }

    static long readEnd(String file) throws IOException {
        return Long.parseLong(Files.readString(Path.of(file)).split(" ")[1]);
    }

    /** Its reader waits at the end that the journal has at the start. */
    @Override
    public SourceReader<Long, NumberSequenceSplit> createReader(SourceReaderContext context) {
        long end;
        try {
            end = readEnd(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new IteratorSourceReader<>(context) {
            @Override
            public InputStatus pollNext(ReaderOutput<Long> output) {
                if (sent == end) {
                    LockSupport.parkNanos(10_000_000);
                    return InputStatus.NOTHING_AVAILABLE;
                }
                InputStatus status = super.pollNext(output);
                sent += status == InputStatus.MORE_AVAILABLE ? 1 : 0;
                return status;
            }
        };
    }
}
