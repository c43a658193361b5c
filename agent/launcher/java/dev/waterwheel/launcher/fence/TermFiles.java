package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.Path;

/**
 * The records of a term in JOB/fences. They are apart from its runs, whose directories can be deleted.
 *
 * <pre>
 * t3          the marker: term 3 and all earlier ones are over
 * t3.alive    the heartbeat
 * t3.sinks    the prefixes of its Kafka transactions
 * t3.probe-4  term 4 watches it
 * continued   see {@link Continuation}
 * </pre>
 */
public final class TermFiles {
    private static final int MOST_BYTES = 64 << 10;
    private static final String DIRECTORY = "fences";

    private final Path directory;
    private final String term;

    public TermFiles(Path job, int term) {
        directory = new Path(job, DIRECTORY);
        this.term = "t" + term;
    }

    static Path continued(Path job) {
        return new Path(new Path(job, DIRECTORY), "continued");
    }

    public Path marker() {
        return new Path(directory, term);
    }

    public Path alive() {
        return new Path(directory, term + ".alive");
    }

    public Path sinks() {
        return new Path(directory, term + ".sinks");
    }

    public Path probe(int watcher) {
        return new Path(directory, term + ".probe-" + watcher);
    }

    /** The names of the records of all terms. */
    public List<String> names() throws IOException {
        return Stream.of(Storage.list(directory)).map(status -> status.getPath().getName()).collect(Collectors.toList());
    }

    public List<String> probes(List<String> names) {
        return names.stream().filter(name -> name.matches(term + "\\.probe-[0-9]{1,9}")).collect(Collectors.toList());
    }

    public static boolean fenced(List<String> names, int term) {
        return names.stream().anyMatch(name -> name.matches("t[0-9]{1,9}") && Integer.parseInt(name.substring(1)) >= term);
    }

    public static Path write(Path file, String text) throws IOException {
        Storage.write(file, text.getBytes(StandardCharsets.UTF_8));
        return file;
    }

    /** Null: there is no such file. */
    public static String read(Path file) throws IOException {
        byte[] bytes = Storage.read(file, MOST_BYTES);
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }
}
