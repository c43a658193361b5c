package dev.waterwheel.launcher.submit;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says what became of main() once its JobManager is gone. It stands in a file beside Flink's archive of the run's job, and
 * has the form of the answer of {@code Main}.
 */
public final class MainRecord {
    private static final Logger LOG = LoggerFactory.getLogger(MainRecord.class);
    private static final String SUFFIX = ".main";

    private final Path file;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(task -> Storage.newThread(task, "waterwheel-record"));

    public MainRecord(Configuration config, JobID run) {
        String archive = config.getString("jobmanager.archive.fs.dir", "");
        file = archive.isEmpty() ? null : file(archive, run.toHexString());
    }

    private static Path file(String archive, String run) {
        return new Path(archive, run + SUFFIX);
    }

    /** Writes in the order of the calls, and lets nobody wait: a job is not to start later for this. */
    public void write(Map<String, ?> answer) {
        if (file != null) {
            writer.execute(() -> replace(answer));
        }
    }

    private void replace(Map<String, ?> answer) {
        try {
            Storage.write(file, Answer.JSON.writeValueAsBytes(answer));
        } catch (IOException e) {
            LOG.warn("What became of main() cannot be written to {}", file, e);
        }
    }

    /** Reads what an earlier life of this JobManager wrote; null when there is nothing. */
    public static String read(String archive, String run) throws IOException {
        byte[] json = Storage.read(file(archive, run), Integer.MAX_VALUE);
        return json == null ? null : new String(json, StandardCharsets.UTF_8);
    }
}
