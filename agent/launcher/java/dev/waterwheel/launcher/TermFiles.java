package dev.waterwheel.launcher;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/**
 * The records of a term in JOB/fences. They are apart from its runs, whose directories can be deleted.
 *
 * <pre>
 * t3          the marker: term 3 and all earlier ones are over
 * t3.alive    the heartbeat
 * t3.sinks    the prefixes of its Kafka transactions
 * t3.probe-4  term 4 watches it
 * </pre>
 */
final class TermFiles {
    private static final int MOST_BYTES = 64 << 10;

    private final Path directory;
    private final String term;

    TermFiles(Path job, int term) {
        directory = new Path(job, "fences");
        this.term = "t" + term;
    }

    Path marker() {
        return new Path(directory, term);
    }

    Path alive() {
        return new Path(directory, term + ".alive");
    }

    Path sinks() {
        return new Path(directory, term + ".sinks");
    }

    Path probe(int watcher) {
        return new Path(directory, term + ".probe-" + watcher);
    }

    /** The names of the records of all terms. */
    List<String> names() throws IOException {
        return Stream.of(Snapshots.list(directory)).map(status -> status.getPath().getName()).collect(Collectors.toList());
    }

    List<String> probes(List<String> names) {
        return names.stream().filter(name -> name.matches(term + "\\.probe-[0-9]{1,9}")).collect(Collectors.toList());
    }

    static boolean fenced(List<String> names, int term) {
        return names.stream().anyMatch(name -> name.matches("t[0-9]{1,9}") && Integer.parseInt(name.substring(1)) >= term);
    }

    /** Replaces a file, so that readers see the old text or the new one. Object storage does that by itself. */
    static Path write(Path file, String text) throws IOException {
        FileSystem files = file.getFileSystem();
        boolean local = "file".equals(files.getUri().getScheme());
        Path part = local ? new Path(file.getParent(), "." + UUID.randomUUID()) : file;
        try (OutputStream out = files.create(part, FileSystem.WriteMode.OVERWRITE)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        if (local) {
            Files.move(java.nio.file.Path.of(part.getPath()), java.nio.file.Path.of(file.getPath()), StandardCopyOption.ATOMIC_MOVE);
        }
        return file;
    }

    /** Null: there is no such file. */
    static String read(Path file) throws IOException {
        try (InputStream in = file.getFileSystem().open(file)) {
            return new String(in.readNBytes(MOST_BYTES), StandardCharsets.UTF_8);
        } catch (FileNotFoundException e) {
            return null;
        }
    }
}
