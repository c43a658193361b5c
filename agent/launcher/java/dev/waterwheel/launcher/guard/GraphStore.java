package dev.waterwheel.launcher.guard;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.DeserializationFeature;

/** The directory "graphs" in a job's state storage: a {@link ProgramGraph} for each run of a jar or of Python. */
public final class GraphStore {
    /** The graph's name in an exported savepoint. */
    public static final String EXPORTED = "_graph.json";

    private static final int MOST_BYTES = 16 << 20;

    /** The job's directory, term and run in the path of checkpoints or of a savepoint. */
    private static final Pattern RUN =
            Pattern.compile("(.*)/(?:(t\\d+)/(r\\d+)/checkpoints|savepoints/(t\\d+)-(r\\d+)-[^/]+)(?:/.*)?");

    private GraphStore() {}

    /** The graph of the run that wrote a snapshot of any job; null if none was saved. */
    public static ProgramGraph read(String snapshot) throws IOException {
        Path exported = new Path(snapshot.replaceFirst("/_metadata$", ""), EXPORTED);
        for (Path file : Arrays.asList(fileOf(snapshot), exported)) {
            byte[] json = file == null ? null : Storage.read(file, MOST_BYTES);
            if (json != null) {
                return Answer.JSON
                        .readerFor(ProgramGraph.class)
                        .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                        .readValue(json);
            }
        }
        return null;
    }

    /** Saves the graph of the run with a directory of checkpoints. A job without state storage has none. */
    public static void write(String checkpoints, ProgramGraph graph) throws IOException {
        Path file = checkpoints == null ? null : fileOf(checkpoints);
        if (file != null) {
            Storage.write(file, Answer.JSON.writeValueAsBytes(graph));
        }
    }

    /** Null: the path is not in the state storage of a job. */
    public static Path fileOf(String path) throws IOException {
        Matcher run = RUN.matcher(path);
        if (!run.matches()) {
            return null;
        }
        Path file = new Path(run.replaceFirst("$1/graphs/$2$4-$3$5.json"));
        return EntropyInjector.removeEntropyMarkerIfPresent(file.getFileSystem(), file);
    }
}
