package dev.waterwheel.launcher.input;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.DeserializationFeature;
import org.slf4j.LoggerFactory;

/** The past of each reader of one run. The directory "inputs" in a job's state storage has a file for each run. */
public final class RunPast {
    /** The file's name in an exported savepoint. */
    public static final String EXPORTED = "_input.json";

    private static final int MOST_BYTES = 64 << 20;

    /** The job's directory, term and run in the path of checkpoints or of a savepoint. */
    private static final Pattern RUN =
            Pattern.compile("(.*)/(?:(t\\d+)/(r\\d+)/checkpoints|savepoints/(t\\d+)-(r\\d+)-[^/]+)(?:/.*)?");

    public List<SourcePast> sources = new ArrayList<>();

    /** That of the run which wrote a snapshot of any job. It is empty if the run has saved none, and for the path null. */
    public static Optional<RunPast> read(String snapshot) throws IOException {
        if (snapshot == null || snapshot.isEmpty()) {
            return Optional.empty();
        }
        Path exported = new Path(snapshot.replaceFirst("/_metadata[^/]*$", ""), EXPORTED);
        for (Path file : Arrays.asList(fileOf(snapshot), exported)) {
            byte[] json = file == null ? null : Storage.read(file, MOST_BYTES);
            if (json != null) {
                return parse(json, file);
            }
        }
        return Optional.empty();
    }

    private static Optional<RunPast> parse(byte[] json, Path file) throws IOException {
        try {
            return Optional.ofNullable(Answer.JSON
                    .readerFor(RunPast.class)
                    .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .readValue(json));
        } catch (JsonProcessingException e) {
            LoggerFactory.getLogger(RunPast.class).warn("{} is damaged, so earlier skips are not known", file, e);
            return Optional.empty();
        }
    }

    /** Saves it for the run with a directory of checkpoints. A job without state storage has none. */
    public synchronized void write(String checkpoints) throws IOException {
        Path file = checkpoints == null ? null : fileOf(checkpoints);
        if (file != null) {
            Storage.write(file, Answer.JSON.writeValueAsBytes(this));
        }
    }

    /** Null: the path is not in the state storage of a job. */
    public static Path fileOf(String path) throws IOException {
        Matcher run = RUN.matcher(path);
        if (!run.matches()) {
            return null;
        }
        Path file = new Path(run.replaceFirst("$1/inputs/$2$4-$3$5.json"));
        return EntropyInjector.removeEntropyMarkerIfPresent(file.getFileSystem(), file);
    }

    public Optional<SourcePast> findById(String id) {
        return sources.stream().filter(source -> source.id.equals(id)).findFirst();
    }

    /** The readers of a table. If there are none, it may have a new name: then those whose titles the job no longer has. */
    public List<SourcePast> findReadersOf(String title, Set<String> titlesNow) {
        boolean isKnown = sources.stream().anyMatch(source -> source.title.equals(title));
        return sources.stream()
                .filter(source -> isKnown ? source.title.equals(title) : !titlesNow.contains(source.title))
                .collect(Collectors.toList());
    }
}
