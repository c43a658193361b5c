package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.FROM_EARLIEST;
import static dev.waterwheel.internals.ConnectorMembers.STARTING_OFFSETS;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.connectors.MovableSource;
import dev.waterwheel.launcher.connectors.kafka.reading.JumpNotes;
import dev.waterwheel.launcher.connectors.kafka.reading.RecordFilter;
import dev.waterwheel.launcher.input.Move;
import dev.waterwheel.launcher.input.Place;
import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.api.common.serialization.DeserializationSchema.InitializationContext;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.util.InstantiationUtil;

/** Moves the saved offsets of one Kafka source, and leaves its records out. */
final class TopicSeek implements MovableSource {
    private final Object source;
    private final Set<String> topics;
    private final String server;

    TopicSeek(Object source) {
        this.source = source;
        topics = new TreeSet<>(Subscription.listedBy(source));
        server = Digest.of(Subscription.listServers(CONSUMER_SETTINGS.get(source)));
    }

    @Override
    public Set<String> listTopics() {
        return topics;
    }

    @Override
    public String identifyServer() {
        return server;
    }

    /** The connector's starts have no equals(), and their fields differ between its versions. */
    @Override
    public boolean beginsAtOldest() {
        try {
            Object oldest =
                    FROM_EARLIEST.call(FROM_EARLIEST.ownerIn(source.getClass().getClassLoader()));
            return Arrays.equals(
                    InstantiationUtil.serializeObject(oldest),
                    InstantiationUtil.serializeObject(STARTING_OFFSETS.get(source)));
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    @Override
    public Map<String, String> askTopicIds(Set<String> asked) {
        return SeekOffsets.askIds(asked, source);
    }

    @Override
    public List<Move> move(String name, String to, OperatorState state, List<Move> others, List<String> lines)
            throws IOException {
        SavedSplits splits = new SavedSplits(state);
        if (splits.partitions.isEmpty()) {
            throw new SeekRefused(
                    "source " + name + " has saved no position yet. Until it has, it begins where its own options say");
        } else if (splits.hasOpenAccount) {
            throw new SeekRefused("source " + name + " is in a replay. Wait until that has ended");
        }
        SeekOffsets.fill(splits.partitions, to.matches("\\d+") ? Long.parseLong(to) : -1, source);
        SeekPlan plan = new SeekPlan(to, splits.partitions, others);
        splits.move(plan.targets);
        plan.lines.set(0, "Source " + name + ": " + plan.lines.get(0));
        lines.addAll(plan.lines);
        return plan.moves;
    }

    @Override
    public List<String> checkSkips(Records records, Map<String, Long> positions) throws SeekRefused {
        List<SeekPlan.Partition> partitions = new ArrayList<>();
        for (String key : records.keys()) {
            Place place = new Place(key + ":0");
            partitions.add(new SeekPlan.Partition(place.topic, place.partition, positions.getOrDefault(key, -1L)));
        }
        try {
            SeekOffsets.fill(partitions, -1, source);
        } catch (SeekRefused e) {
            boolean mayNotExist = !positions.isEmpty() && !positions.keySet().containsAll(records.keys());
            String known = String.join(", ", new TreeSet<>(positions.keySet()));
            throw mayNotExist ? new SeekRefused(e.getMessage() + ". The source has read the partitions " + known) : e;
        }
        return SeekPlan.describeSkips(records, partitions);
    }

    @Override
    public List<String> readRecords(
            Set<String> read,
            Map<String, Long> positions,
            InitializationContext task,
            Instant deadline,
            Visitor visitor)
            throws Exception {
        try (TopicSearch search = new TopicSearch(source, task)) {
            return search.read(read, positions, deadline, visitor);
        }
    }

    @Override
    public void leaveOut(Records records, Configuration config, ClassLoader classes) {
        RecordFilter.attach(source, records, null, config, classes);
    }

    /** Flink would jump to the end or fail, as the source's own start implies. */
    @Override
    public void guardAgainstRetention(String checkpoints, String id, Configuration config, ClassLoader classes) {
        CONSUMER_SETTINGS.<Properties>get(source).setProperty("auto.offset.reset", "earliest");
        RecordFilter.attach(source, new Records(), new JumpNotes(checkpoints, id), config, classes);
    }
}
