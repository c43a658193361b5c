package dev.waterwheel.launcher;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.submit.MainRecord;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Answers how a job ended that an earlier life of this JobManager ran. The agent has no credentials for the storage where
 * Flink writes that down. Arguments: the job's id, and the directory of the archive. The answer has the form of Flink's
 * archive, without the job's entries if it did not end. Entry /main is what became of the program.
 */
public final class Ended {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int DEPTH = 5;

    private Ended() {}

    public static void main(String[] args) throws Exception {
        String job = args[0];
        Configuration config = (Configuration) StreamExecutionEnvironment.getExecutionEnvironment().getConfiguration();
        Path archive = find(new Path(args[1]), job, DEPTH);
        List<Map<String, String>> entries = archive == null ? List.of() : entries(archive, job);
        if (entries.isEmpty()) {
            entries = result(config, job);
        }
        String main = MainRecord.read(args[1], job);
        if (main != null) {
            entries = new ArrayList<>(entries);
            entries.add(Map.of("path", "/main", "json", main));
        }
        Answer.give(Map.of("archive", entries));
    }

    /** Flink 1.20 writes the file into the directory, 2.3 some levels below it. */
    private static Path find(Path directory, String name, int depth) throws IOException {
        for (FileStatus status : Storage.list(directory)) {
            Path path = status.getPath();
            if (!status.isDir() && path.getName().equals(name)) {
                return path;
            }
            Path below = status.isDir() && depth > 0 ? find(path, name, depth - 1) : null;
            if (below != null) {
                return below;
            }
        }
        return null;
    }

    private static List<Map<String, String>> entries(Path archive, String job) throws IOException {
        List<String> wanted = List.of("/jobs/overview", "/jobs/" + job + "/checkpoints", "/jobs/" + job + "/exceptions");
        List<Map<String, String>> entries = new ArrayList<>();
        for (JsonNode entry : read(archive).path("archive")) {
            String path = entry.path("path").asText();
            if (wanted.contains(path)) {
                entries.add(Map.of("path", path, "json", entry.path("json").asText()));
            }
        }
        return entries;
    }

    /** The job result store has the final state alone. Flink fails rather than go on without this entry. */
    private static List<Map<String, String>> result(Configuration config, String job) throws IOException {
        String storage = config.getString("high-availability.storageDir", "");
        String cluster = config.getString("high-availability.cluster-id", "");
        if (storage.isEmpty()) {
            return List.of();
        }
        Path file = new Path(storage + "/job-result-store/" + cluster + "/" + job + ".json");
        if (!file.getFileSystem().exists(file)) {
            return List.of();
        }
        String status = read(file).path("result").path("application-status").asText();
        String state = status.equals("SUCCEEDED") ? "FINISHED" : status;
        Map<String, Object> overview = Map.of("jobs", List.of(Map.of("jid", job, "state", state)));
        return List.of(Map.of("path", "/jobs/overview", "json", JSON.writeValueAsString(overview)));
    }

    private static JsonNode read(Path path) throws IOException {
        FileSystem files = path.getFileSystem();
        try (InputStream in = files.open(path)) {
            return JSON.readTree(in);
        }
    }
}
