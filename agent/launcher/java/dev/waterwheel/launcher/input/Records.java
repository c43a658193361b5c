package dev.waterwheel.launcher.input;

import java.io.Serializable;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonCreator;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.annotation.JsonValue;

/** A set of the records of one source, as ranges of offsets. Its text is a list of {@link Place}s. */
public final class Records implements Serializable {
    private static final long serialVersionUID = 1;

    /** By TOPIC:PARTITION: the first offset of each range, and the one after its last. Ranges do not touch, and no map is empty. */
    private final TreeMap<String, TreeMap<Long, Long>> ranges = new TreeMap<>();

    /** Ignores the sources of the places. */
    @JsonCreator
    public static Records parse(String text) {
        Records records = new Records();
        for (String item : text.isEmpty() ? new String[0] : text.split(",")) {
            Place place = new Place(item);
            records.add(place.topic, place);
        }
        return records;
    }

    public static String keyOf(String topic, int partition) {
        return topic + ":" + partition;
    }

    public static String topicOf(String key) {
        return key.substring(0, key.lastIndexOf(':'));
    }

    public void add(String topic, int partition, long offset) {
        addRange(keyOf(topic, partition), offset, offset + 1);
    }

    /** Adds the offsets of a place to its partition of a topic. */
    public void add(String topic, Place place) {
        for (String range : place.offsets.split("\\+")) {
            String[] ends = range.split("-");
            addRange(keyOf(topic, place.partition), Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]) + 1);
        }
    }

    public void addAll(Records other) {
        other.ranges.forEach((key, own) -> own.forEach((from, until) -> addRange(key, from, until)));
    }

    /** The offset {@code until} is not a part of the range. */
    public void addRange(String key, long from, long until) {
        if (from >= until) {
            return;
        }
        TreeMap<Long, Long> own = ranges.computeIfAbsent(key, any -> new TreeMap<>());
        Map.Entry<Long, Long> before = own.floorEntry(from);
        long first = before != null && before.getValue() >= from ? before.getKey() : from;
        Map<Long, Long> joined = own.subMap(first, true, until, true);
        long end = joined.values().stream().reduce(until, Math::max);
        joined.clear();
        own.put(first, end);
    }

    public void removeRange(String key, long from, long until) {
        TreeMap<Long, Long> own = from < until ? ranges.remove(key) : null;
        if (own != null) {
            own.forEach((first, end) -> {
                addRange(key, first, Math.min(end, from));
                addRange(key, Math.max(first, until), end);
            });
        }
    }

    public void removeTopic(String topic) {
        ranges.keySet().removeIf(key -> topicOf(key).equals(topic));
    }

    /** Keeps at most so many ranges, and drops the lowest of the partitions with the most. Returns how many records it has dropped. */
    public long cutTo(int most) {
        long before = count();
        for (int size = ranges.values().stream().mapToInt(Map::size).sum(); size > most; size--) {
            Collections.max(ranges.values(), Comparator.comparingInt(Map::size)).pollFirstEntry();
        }
        ranges.values().removeIf(Map::isEmpty);
        return before - count();
    }

    public boolean contains(String topic, int partition, long offset) {
        return findNext(keyOf(topic, partition), offset) == offset;
    }

    public boolean containsAll(Records other) {
        Records both = new Records();
        both.addAll(this);
        both.addAll(other);
        return both.ranges.equals(ranges);
    }

    /** The first of its offsets in a partition from one on, or Long.MAX_VALUE. */
    public long findNext(String key, long offset) {
        TreeMap<Long, Long> own = ranges.getOrDefault(key, new TreeMap<>());
        Map.Entry<Long, Long> before = own.floorEntry(offset);
        if (before != null && offset < before.getValue()) {
            return offset;
        }
        return Objects.requireNonNullElse(own.higherKey(offset), Long.MAX_VALUE);
    }

    /** Those of one partition. */
    public Records select(String key) {
        Records own = new Records();
        ranges.getOrDefault(key, new TreeMap<>()).forEach((from, until) -> own.addRange(key, from, until));
        return own;
    }

    /** Those at or after the position of their partition. A partition without a position keeps all. */
    public Records aheadOf(Map<String, Long> positions) {
        Records ahead = new Records();
        ahead.addAll(this);
        positions.forEach((key, position) -> ahead.removeRange(key, 0, position));
        return ahead;
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public long count() {
        return ranges.values().stream()
                .flatMap(own -> own.entrySet().stream())
                .mapToLong(range -> range.getValue() - range.getKey())
                .sum();
    }

    public Set<String> keys() {
        return new TreeSet<>(ranges.keySet());
    }

    public Set<String> topics() {
        Set<String> topics = new TreeSet<>();
        ranges.keySet().forEach(key -> topics.add(topicOf(key)));
        return topics;
    }

    /** The lowest offset of one of its partitions. */
    public long firstIn(String key) {
        return ranges.get(key).firstKey();
    }

    public long lastIn(String key) {
        return ranges.get(key).lastEntry().getValue() - 1;
    }

    /** The prefix is empty, or a source with its slash. */
    public String toText(String prefix) {
        StringJoiner places = new StringJoiner(",");
        ranges.forEach((key, own) -> {
            StringJoiner offsets = new StringJoiner("+", prefix + key + ":", "");
            own.forEach((from, until) -> offsets.add(from + (until == from + 1 ? "" : "-" + (until - 1))));
            places.add(offsets.toString());
        });
        return places.toString();
    }

    @JsonValue
    @Override
    public String toString() {
        return toText("");
    }
}
