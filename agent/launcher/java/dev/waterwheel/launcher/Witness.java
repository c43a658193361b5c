package dev.waterwheel.launcher;

import dev.waterwheel.launcher.fence.Continuation;
import dev.waterwheel.launcher.fence.Fence;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.fence.LastRun;
import dev.waterwheel.launcher.fence.TermFiles;
import dev.waterwheel.launcher.jars.Jar;
import dev.waterwheel.launcher.storage.Elsewhere;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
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
        Path probe = announce(job, files, own, fence);
        String text = TermFiles.read(files.alive());
        JsonNode beat = parse(text);
        LastRun last = LastRun.of(job, term);
        Map<String, Object> answer = new HashMap<>();
        if (text != null) {
            long beatAt = writtenAt(files.alive());
            answer.put("beat", Jar.hash(beat.isObject() ? text : "torn at " + beatAt));
            beat = beat.isObject() ? beat : inPlaceOfTornBeat(last);
            answer.put("run", beat.path("run").asInt());
            answer.put("every", beat.path("every").asLong());
            answer.put("state", beat.path("state").asText());
            answer.put("progress", beat.get("progress"));
            answer.put("limited", beat.path("limited").asBoolean());
            answer.put("echo", beat.path("probes").toString().contains('"' + probe.getName() + '"'));
            answer.put("age", writtenAt(probe) - beatAt); // both by the storage's clock
        }
        List<String> prefixes = FenceSetup.checkedPrefixes(job);
        for (JsonNode old : parse(prefixes.isEmpty() ? null : TermFiles.read(files.sinks()))) {
            if (prefixes.contains(old.asText())) {
                answer.put("samePrefix", true);
            }
        }
        answer.put("lastRun", last.number);
        answer.put("origin", last.origin);
        if (fence && last.recordsElsewhere != null) {
            answer.put("savedElsewhere", true);
            Elsewhere.newestIfReadable(last.recordsElsewhere).ifPresent(newest -> answer.put("newestElsewhere", newest.toString()));
        }
        answer.put("continued", fence && Continuation.follows(job, term));
        boolean ended = beat.path("run").asInt() > last.number || beat.path("run").asInt() == last.number && beat.path("state").asText().equals("ended");
        answer.put("stopping", fence && !ended && last.stopping());
        return answer;
    }

    /** Writes the marker, if asked to, and this witness's probe, which it returns. The probe's time is the storage's present. */
    private static Path announce(Path job, TermFiles files, int own, boolean fence) throws IOException {
        Path marker = new TermFiles(job, own - 1).marker();
        if (fence && Storage.status(marker) == null) { // a marker is never touched again
            TermFiles.write(marker, "");
        }
        Path probe = TermFiles.write(files.probe(own), "");
        List<String> names = files.names();
        for (Path written : fence ? List.of(marker, probe) : List.of(probe)) {
            if (!names.contains(written.getName())) {
                throw new IOException("The state storage does not list " + written + " after it was written");
            }
        }
        for (String name : files.probes(names)) {
            // Only earlier ones: an earlier witness may be cut off, and still look. It does no harm if one stays.
            if (!fence && Integer.parseInt(name.substring(name.lastIndexOf('-') + 1)) < own) {
                probe.getFileSystem().delete(new Path(probe.getParent(), name), false);
            }
        }
        return probe;
    }

    /**
     * A cluster that is lost while it writes can leave an empty or half heartbeat, which is then as old as its file. It counts for
     * the last run only if that has a fence, as its origin shows, or if no earlier run can have written it.
     */
    private static JsonNode inPlaceOfTornBeat(LastRun last) {
        boolean ofLastRun = !last.origin.isEmpty() || last.number == 1;
        return Answer.JSON.valueToTree(Map.of("run", ofLastRun ? last.number : 0, "every", FenceSetup.SLOWEST_BEAT, "state", "running"));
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
