package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.connectors.Seek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Decides where each partition of one source goes, and says what that means for its records. It is pure. */
final class SeekPlan {
    static final String OLDEST = "oldest";
    static final String NEWEST = "newest";

    /** The mark of Flink's connector for a split that will begin at the oldest record. */
    private static final long AT_OLDEST = -2;

    /** By the name of each partition that moves. */
    final Map<String, Long> targets = new TreeMap<>();

    /** For people: the sums, then each partition. */
    final List<String> lines = new ArrayList<>();

    static final class Partition {
        final String topic;
        final int number;

        /** The next offset that the job reads; negative: it has read nothing. */
        final long saved;

        long first;
        long end;

        /** Of the first record at or after the time of the seek; -1: there is none. */
        long atTime = -1;

        /** Of its oldest record; -1: it has none. */
        long oldestTime = -1;

        Partition(String topic, int number, long saved) {
            this.topic = topic;
            this.number = number;
            this.saved = saved;
        }

        String name() {
            return topic + "-" + number;
        }

        String range() {
            return first == end ? "no records, and ends at offset " + end : "the offsets " + first + " to " + (end - 1);
        }

        @Override
        public String toString() {
            return "topic " + topic + ", partition " + number;
        }
    }

    /** Takes {@link Seek#to}. */
    SeekPlan(String to, List<Partition> partitions) throws SeekRefused {
        if (to.contains(":")) {
            for (String named : to.split(",")) {
                Seek.Place place = new Seek.Place(named);
                targets.put(find(place, partitions, 0).name(), place.offset);
            }
        } else {
            for (Partition partition : partitions) {
                targets.put(partition.name(), targetOf(to, partition));
            }
        }
        long skipped = 0;
        long repeated = 0;
        for (Partition partition : partitions) {
            long from = partition.saved == AT_OLDEST ? partition.first : partition.saved;
            long target = targets.getOrDefault(partition.name(), from);
            long distance = from < 0 ? 0 : target - from;
            skipped += Math.max(distance, 0);
            repeated += Math.max(-distance, 0);
            lines.add(partition + ": " + course(from, target));
        }
        lines.add(0, records(skipped) + " skipped, " + records(repeated) + " counted again");
    }

    private static String course(long from, long target) {
        if (from < 0) {
            return "has read nothing yet" + (target < 0 ? "" : ", and begins at offset " + target);
        } else if (from == target) {
            return "stays at offset " + from;
        }
        return "from offset " + from + " to " + target + ", " + records(Math.abs(target - from))
                + (target > from ? " skipped" : " counted again");
    }

    private static String records(long count) {
        return String.format(Locale.ROOT, "%,d record%s", count, count == 1 ? "" : "s");
    }

    private static long targetOf(String to, Partition partition) throws SeekRefused {
        if (to.equals(OLDEST) || to.equals(NEWEST)) {
            return to.equals(OLDEST) ? partition.first : partition.end;
        }
        long time = Long.parseLong(to);
        if (partition.first > 0 && time < partition.oldestTime) {
            throw new SeekRefused(partition + " no longer reaches back to " + Instant.ofEpochMilli(time) + ". It has "
                    + partition.range() + ", from " + Instant.ofEpochMilli(partition.oldestTime)
                    + " on. Choose a later time, or --to oldest");
        }
        return partition.atTime < 0 ? partition.end : partition.atTime;
    }

    /** What leaving out one record does. */
    static String ofSkip(Seek.Place place, List<Partition> partitions) throws SeekRefused {
        Partition partition = find(place, partitions, 1);
        if (place.offset < partition.saved) {
            throw new SeekRefused("the job has already read offset " + place.offset + " of " + partition
                    + ". It is at offset " + partition.saved);
        }
        return partition + ": the record at offset " + place.offset + " is skipped, and all others count";
    }

    /** The partition must have so many records from the place on. */
    private static Partition find(Seek.Place place, List<Partition> partitions, int records) throws SeekRefused {
        Set<String> topics =
                partitions.stream().map(partition -> partition.topic).collect(Collectors.toCollection(TreeSet::new));
        if (place.input.isEmpty() && topics.size() > 1) {
            throw new SeekRefused(
                    "the job reads the topics " + String.join(", ", topics) + ", so write TOPIC:" + place);
        }
        Partition found = partitions.stream()
                .filter(partition -> partition.number == place.partition)
                .filter(partition -> place.input.isEmpty() || place.input.equals(partition.topic))
                .min(Comparator.comparingLong(partition -> partition.saved))
                .orElseThrow(() -> new SeekRefused(place + " is in no partition that the source reads. These are "
                        + partitions.stream().map(Partition::name).distinct().collect(Collectors.joining(", "))));
        if (place.offset < found.first || place.offset > found.end - records) {
            throw new SeekRefused(found + " has no offset " + place.offset + ". It has " + found.range());
        }
        return found;
    }
}
