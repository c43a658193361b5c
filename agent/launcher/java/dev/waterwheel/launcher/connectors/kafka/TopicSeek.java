package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.connectors.MovableSource;
import dev.waterwheel.launcher.connectors.Seek;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** Moves the saved offsets of one Kafka source. */
final class TopicSeek implements MovableSource {
    private final Object source;
    private final SavedSplits splits;
    private final Set<String> topics = new TreeSet<>();

    TopicSeek(Object source, OperatorState state) throws IOException {
        this.source = source;
        splits = new SavedSplits(state);
        splits.partitions.forEach(partition -> topics.add(partition.topic));
        topics.addAll(Subscription.listedBy(source));
    }

    @Override
    public Set<String> inputs() {
        return topics;
    }

    @Override
    public List<String> move(String name, String to) throws SeekRefused {
        if (splits.partitions.isEmpty()) {
            throw new SeekRefused(
                    "source " + name + " has saved no position yet. Until it has, it begins where its own options say");
        } else if (splits.hasOpenAccount) {
            throw new SeekRefused("source " + name + " is in a replay. Wait until that has ended");
        }
        SeekOffsets.fill(splits.partitions, to.matches("\\d+") ? Long.parseLong(to) : -1, source);
        SeekPlan plan = new SeekPlan(to, splits.partitions);
        splits.move(plan.targets);
        plan.lines.set(0, "Source " + name + ": " + plan.lines.get(0));
        return plan.lines;
    }

    @Override
    public String checkSkip(Seek.Place place, List<MovableSource> readers) throws SeekRefused {
        List<SeekPlan.Partition> partitions = new ArrayList<>();
        for (MovableSource reader : readers) {
            if (reader instanceof TopicSeek) {
                partitions.addAll(((TopicSeek) reader).askPartitions(place));
            }
        }
        return SeekPlan.ofSkip(place, partitions);
    }

    private List<SeekPlan.Partition> askPartitions(Seek.Place place) throws SeekRefused {
        List<SeekPlan.Partition> own = new ArrayList<>(splits.partitions);
        if (own.isEmpty()) { // it has failed before its first checkpoint
            (place.input.isEmpty() ? topics : Set.of(place.input))
                    .forEach(topic -> own.add(new SeekPlan.Partition(topic, place.partition, -1)));
        }
        SeekOffsets.fill(own, -1, source);
        return own;
    }
}
