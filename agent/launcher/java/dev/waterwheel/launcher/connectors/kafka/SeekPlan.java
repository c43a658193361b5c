package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.connectors.Seek;
import dev.waterwheel.launcher.input.Move;
import dev.waterwheel.launcher.input.Place;
import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.input.SourcePast;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Decides where each partition of one source goes, and says what that means for its records. It is pure. */
final class SeekPlan {
    /** The mark of Flink's connector for a split that will begin at the oldest record. */
    private static final long AT_OLDEST = -2;

    /** By the name of each partition that moves. */
    final Map<String, Long> targets = new TreeMap<>();

    final List<Move> moves = new ArrayList<>();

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

        String key() {
            return Records.keyOf(topic, number);
        }

        String range() {
            return first == end ? "no records, and ends at offset " + end : "the offsets " + first + " to " + (end - 1);
        }

        @Override
        public String toString() {
            return "topic " + topic + ", partition " + number;
        }
    }

    /** Takes {@link Seek#to}, and the moves of other readers. Kafka may have told them an earlier end, and all go to one offset. */
    SeekPlan(String to, List<Partition> partitions, List<Move> others) throws SeekRefused {
        if (to.contains(":")) {
            for (String named : to.split(",")) {
                Place place = new Place(named);
                Partition partition = find(place, partitions);
                targets.put(partition.name(), targetOf(place, partition));
            }
        } else {
            Map<String, Long> decided =
                    others.stream().collect(Collectors.toMap(move -> move.key, move -> move.target, Math::min));
            for (Partition partition : partitions) {
                targets.put(partition.name(), decided.getOrDefault(partition.key(), targetOf(to, partition)));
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
            if (targets.containsKey(partition.name())) {
                moves.add(new Move(partition.key(), from, target, partition.end));
            }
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
        if (to.equals(Seek.OLDEST) || to.equals(Seek.NEWEST)) {
            return to.equals(Seek.OLDEST) ? partition.first : partition.end;
        }
        long time = Long.parseLong(to);
        if (partition.first > 0 && time < partition.oldestTime) {
            throw new SeekRefused(partition + " no longer reaches back to " + Instant.ofEpochMilli(time) + ". It has "
                    + partition.range() + ", from " + Instant.ofEpochMilli(partition.oldestTime)
                    + " on. Choose a later time, or --to oldest");
        }
        return partition.atTime < 0 ? partition.end : partition.atTime;
    }

    /** Retention can pass an offset that was shown while the job waits. The watch of the source then tells what is lost. */
    private static long targetOf(Place place, Partition partition) throws SeekRefused {
        long offset = place.firstOffset();
        if (offset > partition.end || offset < partition.first && !place.isOnlyForward()) {
            throw refuseOffset(partition, offset);
        }
        return place.isOnlyForward() ? Math.max(offset, partition.saved) : offset;
    }

    /** What leaving out some records does, for each of their partitions. */
    static List<String> describeSkips(Records all, List<Partition> partitions) throws SeekRefused {
        List<String> lines = new ArrayList<>();
        for (Partition partition : partitions) {
            Records own = all.select(partition.key());
            for (long offset : List.of(own.firstIn(partition.key()), own.lastIn(partition.key()))) {
                if (offset < partition.first || offset >= partition.end) {
                    throw refuseOffset(partition, offset);
                }
            }
            Records ahead = own.aheadOf(Map.of(partition.key(), partition.saved));
            own.removeRange(partition.key(), partition.saved, Long.MAX_VALUE);
            if (!ahead.isEmpty()) {
                lines.add(partition + ": " + name(ahead, partition) + (ahead.count() == 1 ? " is" : " are")
                        + " skipped, and all others count");
            }
            if (!own.isEmpty()) {
                lines.add(partition + ": the job has already read " + name(own, partition)
                        + ". Its state stays as it is, and only a replay or a seek back skips that");
            }
        }
        return lines;
    }

    private static String name(Records own, Partition partition) {
        String offsets =
                SourcePast.listSome(own, "").replace(partition.key() + ":", "").replace("+", ", ");
        return own.count() == 1
                ? "the record at offset " + offsets
                : records(own.count()) + " at the offsets " + offsets;
    }

    private static SeekRefused refuseOffset(Partition partition, long offset) {
        return new SeekRefused(partition + " has no offset " + offset + ". It has " + partition.range());
    }

    private static Partition find(Place place, List<Partition> partitions) throws SeekRefused {
        Set<String> topics =
                partitions.stream().map(partition -> partition.topic).collect(Collectors.toCollection(TreeSet::new));
        if (place.topic.isEmpty() && topics.size() > 1) {
            throw new SeekRefused(
                    "the job reads the topics " + String.join(", ", topics) + ", so write TOPIC:" + place);
        }
        return partitions.stream()
                .filter(partition -> partition.number == place.partition)
                .filter(partition -> place.topic.isEmpty() || place.topic.equals(partition.topic))
                .findFirst()
                .orElseThrow(() -> new SeekRefused(place + " is in no partition that the source reads. These are "
                        + partitions.stream().map(Partition::name).collect(Collectors.joining(", "))));
    }
}
