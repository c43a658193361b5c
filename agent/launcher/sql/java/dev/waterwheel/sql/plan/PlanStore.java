package dev.waterwheel.sql.plan;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.DeserializationFeature;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;

/** The directory "plans" in a job's state storage: the plan of each run, and a file for each statement that runs only once. */
public final class PlanStore {
    public static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** The plan's name in an exported savepoint. */
    private static final String EXPORTED = "_plan.json";

    /** The job's directory, term and run in the path of checkpoints or of a savepoint. */
    private static final Pattern RUN =
            Pattern.compile("(.*)/(?:(t\\d+)/(r\\d+)/checkpoints|savepoints/(t\\d+)-(r\\d+)-[^/]+)(?:/.*)?");

    private final Path plan;
    private final Path done;

    public PlanStore(Configuration config) throws IOException {
        Path file = fileOf(config.get(CheckpointingOptions.CHECKPOINTS_DIRECTORY));
        plan = EntropyInjector.removeEntropyMarkerIfPresent(file.getFileSystem(), file);
        done = new Path(plan.getParent(), "done");
    }

    private static Path fileOf(String path) {
        Matcher run = RUN.matcher(path);
        return run.matches() ? new Path(run.replaceFirst("$1/plans/$2$4-$3$5.json")) : null;
    }

    /** The plan that wrote a snapshot of any job; null if none was kept. */
    public static Plan planOf(String snapshot) throws IOException {
        for (Path file :
                Arrays.asList(new Path(snapshot.replaceFirst("/_metadata$", ""), EXPORTED), fileOf(snapshot))) {
            if (file != null && file.getFileSystem().exists(file)) {
                try (InputStream in = file.getFileSystem().open(file)) {
                    return Plan.read(in);
                } catch (IOException e) {
                    throw new IOException("The SQL plan " + file + " cannot be read", e);
                }
            }
        }
        return null;
    }

    /** The plan of a run of this job, given its checkpoint directory or as t1/r4; null if none was kept. */
    public Plan ofRun(String run) throws IOException {
        return planOf(run.matches("t\\d+/r\\d+") ? plan.getParent().getParent() + "/" + run + "/checkpoints" : run);
    }

    /** The plan of the job's last start; an empty one if it has none. */
    public Plan newest() throws IOException {
        FileSystem files = plan.getFileSystem();
        Path newest = null;
        long highest = -1;
        for (FileStatus file :
                files.exists(plan.getParent()) ? files.listStatus(plan.getParent()) : new FileStatus[0]) {
            Matcher run = Pattern.compile("t(\\d+)-r(\\d+)\\.json")
                    .matcher(file.getPath().getName());
            long number =
                    run.matches() ? Long.parseLong(run.group(1)) << Integer.SIZE | Long.parseLong(run.group(2)) : -1;
            if (number > highest) {
                newest = file.getPath();
                highest = number;
            }
        }
        if (newest == null) {
            return new Plan();
        }
        try (InputStream in = files.open(newest)) {
            return Plan.read(in);
        } catch (JsonProcessingException e) { // its start failed while it wrote the plan
            return new Plan();
        }
    }

    /** Writes this run's plan. A submission that is repeated while the job runs leaves the file alone. */
    public void write(Plan content) throws IOException {
        byte[] text = JSON.writeValueAsBytes(content);
        if (plan.getFileSystem().exists(plan)) {
            try (InputStream in = plan.getFileSystem().open(plan)) {
                if (Arrays.equals(in.readAllBytes(), text)) {
                    return;
                }
            }
        }
        write(plan, text);
    }

    public Set<String> doneStatements() throws IOException {
        Set<String> keys = new TreeSet<>();
        if (done.getFileSystem().exists(done)) {
            for (FileStatus file : done.getFileSystem().listStatus(done)) {
                keys.add(file.getPath().getName());
            }
        }
        return keys;
    }

    public void markDone(Set<String> keys) throws IOException {
        Set<String> marked = keys.isEmpty() ? keys : doneStatements();
        for (String key : keys) {
            if (!marked.contains(key)) {
                write(new Path(done, key), new byte[] {'\n'}); // the native S3 plugin cannot delete an empty file
            }
        }
    }

    private static void write(Path file, byte[] content) throws IOException {
        try (FSDataOutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.OVERWRITE)) {
            out.write(content);
            out.flush();
            if (!file.getFileSystem().isDistributedFS()) {
                out.sync();
            }
        } catch (IOException e) {
            throw new IOException(
                    "The state storage at " + file.getParent() + " cannot be written: " + e.getMessage(), e);
        }
    }
}
