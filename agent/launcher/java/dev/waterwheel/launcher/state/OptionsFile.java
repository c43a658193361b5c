package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.DeserializationFeature;
import org.slf4j.LoggerFactory;

/** The file options.json in the directory of a run, with its {@link StateOptions}. A check in any cluster can read it. */
public final class OptionsFile {
    private static final int MOST_BYTES = 1 << 20;

    /** The directory of a run, and the uid of its job, in the path of its checkpoints or of one of them. */
    private static final Pattern RUN = Pattern.compile("(.*/([^/]+)/t\\d+/r\\d+)/checkpoints(?:/.*)?");

    private OptionsFile() {}

    /** Returns at once, since the job is down while it starts. Without the file, the run's stop takes the slowest way. */
    public static void writeSoon(String checkpoints, StateOptions options) {
        if (jobOf(checkpoints) != null) {
            Storage.newThread(() -> write(checkpoints, options), "waterwheel-options")
                    .start();
        }
    }

    public static void write(String checkpoints, StateOptions options) {
        try {
            Storage.write(fileOf(checkpoints), Answer.JSON.writeValueAsBytes(options));
        } catch (IOException e) {
            LoggerFactory.getLogger(OptionsFile.class).warn("The options of this run were not saved", e);
        }
    }

    /** Null: the run has saved none. */
    public static StateOptions read(String checkpoints) throws IOException {
        byte[] json = Storage.read(fileOf(checkpoints), MOST_BYTES);
        if (json == null) {
            return null;
        }
        return Answer.JSON
                .readerFor(StateOptions.class)
                .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(json);
    }

    /** The uid of the job; null: the path is not among the checkpoints of a run. */
    public static String jobOf(String checkpoints) {
        Matcher run = RUN.matcher(String.valueOf(checkpoints));
        return run.matches() ? run.group(2) : null;
    }

    private static Path fileOf(String checkpoints) throws IOException {
        Path file = new Path(RUN.matcher(checkpoints).replaceFirst("$1/options.json"));
        return EntropyInjector.removeEntropyMarkerIfPresent(file.getFileSystem(), file);
    }
}
