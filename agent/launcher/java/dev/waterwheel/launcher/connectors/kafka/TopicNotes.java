package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.core.fs.EntropyInjector;
import org.apache.flink.core.fs.Path;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.DeserializationFeature;

/**
 * The file topics.json in the directory of a job. It has what the offsets in a snapshot do not tell, and what Kafka cannot tell
 * later: which topic they belong to, and which offsets after them hold no record. A topic's key is a digest of brokers and name.
 */
final class TopicNotes {
    private static final int MOST_BYTES = 16 << 20;
    private static final Pattern CHECKPOINTS = Pattern.compile("(.*)/t\\d+/r\\d+/checkpoints/?");

    /** Null: the job has no state storage, and its notes end with the run. */
    private final String file;

    private Content content;
    private byte[] saved;

    /**
     * By key: the earlier topic, which is saved until the agent knows of the new one. So if the run ends first, the next one finds
     * the new id again.
     */
    private final Map<String, Topic> beforeUnreportedId = new ConcurrentHashMap<>();

    static final class Content {
        public Map<String, Topic> topics = new TreeMap<>();
    }

    static final class Topic {
        public String id;

        /** The number of the last checkpoint with offsets of an earlier topic of this name. */
        public long createdAfter = -1;

        /** By partition: a position of the job, and the offset before which no record follows it. */
        public Map<Integer, long[]> empty = new TreeMap<>();
    }

    /** Takes the directory of a run's checkpoints, or null. */
    TopicNotes(String checkpoints) {
        Matcher run = CHECKPOINTS.matcher(String.valueOf(checkpoints));
        file = run.matches() ? run.group(1) + "/topics.json" : null;
    }

    /** Notes the id that a topic has now. Returns whether the offsets of a checkpoint are those of an earlier topic. */
    synchronized boolean noteId(String key, String id, long checkpoint) throws IOException {
        Topic topic = topic(key);
        boolean isNew = topic.id != null && !topic.id.equals(id);
        if (isNew) {
            beforeUnreportedId.putIfAbsent(key, content.topics.remove(key));
            topic = topic(key);
        }
        topic.id = id;
        boolean isOfEarlierTopic = isNew || checkpoint <= topic.createdAfter;
        if (isOfEarlierTopic) {
            topic.createdAfter = checkpoint; // the job counts on from this one
        }
        return isOfEarlierTopic;
    }

    synchronized void noteEmpty(String key, int partition, long from, long until) throws IOException {
        topic(key).empty.put(partition, new long[] {from, until});
    }

    /** The first offset from a position on that may hold a record. */
    synchronized long nextRecord(String key, int partition, long position) throws IOException {
        long[] empty = topic(key).empty.get(partition);
        return empty != null && empty[0] <= position ? Math.max(position, empty[1]) : position;
    }

    void noteReport() {
        beforeUnreportedId.clear();
    }

    /** Writes only after a change. */
    synchronized void save() throws IOException {
        if (file == null || content == null) {
            return;
        }
        Content reported = new Content();
        reported.topics.putAll(content.topics);
        reported.topics.putAll(beforeUnreportedId);
        byte[] json = Answer.JSON.writeValueAsBytes(reported);
        if (!Arrays.equals(json, saved)) {
            Storage.write(path(), json);
            saved = json;
        }
    }

    private Topic topic(String key) throws IOException {
        if (content == null) {
            saved = file == null ? null : Storage.read(path(), MOST_BYTES);
            content = saved == null ? new Content() : parse(saved);
        }
        return content.topics.computeIfAbsent(key, any -> new Topic());
    }

    private static Content parse(byte[] json) throws IOException {
        return Answer.JSON
                .readerFor(Content.class)
                .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .readValue(json);
    }

    private Path path() throws IOException {
        Path path = new Path(file);
        return EntropyInjector.removeEntropyMarkerIfPresent(path.getFileSystem(), path);
    }
}
