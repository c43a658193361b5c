package dev.waterwheel.launcher;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.core.JsonProcessingException;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/**
 * Answers what the state storage shows of a term in another cluster. Arguments: the job's directory, that term, the term of this
 * run, and "watch" or "fence". To fence is to end all earlier terms with a marker, before anything is read.
 */
public final class Witness {
    private static final Duration LIMIT = Duration.ofSeconds(25);

    private Witness() {}

    /** A look is tried several times, since an error delays an automatic failover by minutes. */
    public static void main(String[] args) throws Exception {
        Answer.give(Fence.within(LIMIT, () -> look(new Path(args[0]), Integer.parseInt(args[1]), Integer.parseInt(args[2]), args[3].equals("fence"))));
    }

    private static Map<String, Object> look(Path job, int term, int own, boolean fence) throws IOException {
        TermFiles files = new TermFiles(job, term);
        Path written = TermFiles.write(fence ? new TermFiles(job, own - 1).marker() : files.probe(own), "");
        if (!fence) {
            for (String probe : files.probes(files.names())) {
                if (Integer.parseInt(probe.substring(probe.lastIndexOf('-') + 1)) < own) { // an earlier witness may be cut off, and still look
                    written.getFileSystem().delete(new Path(written.getParent(), probe), false);
                }
            }
        }
        String text = TermFiles.read(files.alive());
        JsonNode beat = parse(text);
        Map<String, Object> answer = new HashMap<>();
        if (text != null) {
            answer.put("beat", Jar.hash(text));
            answer.put("run", beat.path("run").asInt());
            answer.put("every", beat.path("every").asLong());
            answer.put("state", beat.path("state").asText());
            answer.put("progress", beat.get("progress"));
            answer.put("limited", beat.path("limited").asBoolean());
            answer.put("echo", beat.path("probes").toString().contains('"' + written.getName() + '"'));
            answer.put("age", writtenAt(written) - writtenAt(files.alive())); // both by the storage's clock
        }
        List<String> prefixes = FenceSetup.checkedPrefixes(job);
        for (JsonNode old : parse(prefixes.isEmpty() ? null : TermFiles.read(files.sinks()))) {
            if (prefixes.contains(old.asText())) {
                answer.put("samePrefix", true);
            }
        }
        LastRun last = LastRun.of(job, term);
        answer.put("lastRun", last.number);
        answer.put("origin", last.origin);
        boolean ended = beat.path("run").asInt() > last.number || beat.path("run").asInt() == last.number && beat.path("state").asText().equals("ended");
        answer.put("stopping", fence && !ended && last.stopping());
        return answer;
    }

    /** Where files are written in place, a reader can see half of one. */
    private static JsonNode parse(String text) {
        try {
            return Answer.JSON.readTree(text == null ? "" : text);
        } catch (JsonProcessingException e) {
            return Answer.JSON.missingNode();
        }
    }

    private static long writtenAt(Path file) throws IOException {
        return file.getFileSystem().getFileStatus(file).getModificationTime();
    }
}
