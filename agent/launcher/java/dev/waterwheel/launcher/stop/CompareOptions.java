package dev.waterwheel.launcher.stop;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.state.Format;
import dev.waterwheel.launcher.state.OptionsFile;
import dev.waterwheel.launcher.state.StateOptions;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers how the job that was just checked differs from the run whose state it is to take. Takes the directory of that run's
 * checkpoints, or one of them, and then the snapshot of the check, which may be empty. What cannot be read is left out.
 */
public final class CompareOptions {
    private static final Logger LOG = LoggerFactory.getLogger(CompareOptions.class);

    /** By the uid of the job, since jobs can share a Flink. */
    private static final Map<String, StateOptions> CHECKED = new ConcurrentHashMap<>();

    private CompareOptions() {}

    /** Takes the directory of the checkpoints that the checked job would write. */
    public static void noteChecked(String checkpoints, StateOptions options) {
        String job = OptionsFile.jobOf(checkpoints);
        if (job != null) {
            CHECKED.put(job, options);
        }
    }

    public static void main(String[] args) throws Exception {
        Answer.give(compare(args[0], args[1]));
    }

    static Map<String, Object> compare(String checkpoints, String snapshot) {
        Map<String, Object> answer = new HashMap<>();
        StateOptions reader = CHECKED.remove(String.valueOf(OptionsFile.jobOf(checkpoints)));
        if (reader == null) {
            return answer;
        }
        answer.put("reader", reader.layout());
        try {
            StateOptions writer = OptionsFile.read(checkpoints);
            if (writer != null) {
                answer.put("writer", writer.layout());
                answer.put("differences", writer.differencesTo(reader));
                LOG.info("These options differ from those of the last run: {}", writer.differencesTo(reader));
            }
        } catch (IOException e) {
            LOG.warn("The options of the last run cannot be read", e);
        }
        try {
            if (!snapshot.isEmpty()) {
                Format format = State.formatOf(snapshot, CompareOptions.class.getClassLoader());
                answer.put("bytes", format.bytes);
                answer.put("unfit", format.obstacleTo(reader));
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("The format of {} is not known", snapshot, e);
        }
        return answer;
    }
}
