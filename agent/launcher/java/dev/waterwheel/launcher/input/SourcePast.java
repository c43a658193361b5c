package dev.waterwheel.launcher.input;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** What was done to the input of one reader, on the way to its state. It is pure, and stored as JSON, so fields are only added. */
public final class SourcePast {
    /** Values of {@link #began}. */
    public static final String BY_OPTIONS = "Options";

    public static final String AFTER_RETENTION = "Retention";

    static final int MOST_RANGES = 10_000;
    private static final int LONGEST_LIST = 100;

    /** Of its operator in snapshots; empty: the job has no such source any more. */
    public String id = "";

    /** Its table or operator. */
    public String title = "";

    /** Digest of the address that it reads from. */
    public String server = "";

    /** By name: the id of each topic to which its offsets belong, as far as that is known. */
    public Map<String, String> topicIds = new TreeMap<>();

    /** It leaves these out whenever they come. */
    public Records skipped = new Records();

    /** A move has jumped over these, and it has not read them since. A move back reads them, and a new reader does not. */
    public Records passed = new Records();

    /** Records that it has left out, and that a new reader takes: a person has had them forgotten. */
    public long forgotten;

    /** Records that it has left out, and has no room to name. */
    public long cut;

    /** The sum of its moves back, in offsets. */
    public long movedBack;

    /** By partition, from a move back until it has caught up. */
    public Map<String, Behind> behind = new TreeMap<>();

    /** Why it may not have begun with the first record; empty: no reason is known. */
    public volatile String began = "";

    /** Its state comes from a run that has saved no past. */
    public boolean hasUnknownStart;

    public static final class Behind {
        /** Where the run has started. */
        public long start;

        /** The highest position that the reader has had. */
        public long furthest;

        /** Of the partition, at the move. */
        public long end;
    }

    /** Takes the positions in a snapshot of its run. */
    public void advanceTo(Map<String, Long> positions) {
        behind.forEach((key, partition) -> {
            long position = positions.getOrDefault(key, partition.start);
            passed.removeRange(key, partition.start, position);
            partition.start = position;
        });
        behind.values().removeIf(partition -> partition.start >= partition.end);
    }

    public void note(Move move) {
        if (move.from < 0 || move.from == move.target) {
            return;
        }
        if (move.target < move.from) {
            movedBack += move.from - move.target;
            Behind partition = behind.computeIfAbsent(move.key, any -> new Behind());
            partition.furthest = Math.max(partition.furthest, move.from);
            partition.end = move.end;
        }
        Behind partition = behind.getOrDefault(move.key, new Behind());
        passed.addRange(move.key, Math.max(move.from, partition.furthest), move.target);
        partition.start = move.target;
    }

    /** What a new reader of the same table leaves out. */
    public Records findLeftOut() {
        Records all = new Records();
        all.addAll(skipped);
        all.addAll(passed);
        return all;
    }

    /** Drops what it knows of topics that were created again: their offsets name other records. */
    public void confirm(Map<String, String> idsNow) {
        idsNow.forEach((topic, now) -> {
            String before = topicIds.put(topic, now);
            if (before != null && !before.equals(now)) {
                skipped.removeTopic(topic);
                passed.removeTopic(topic);
                behind.keySet().removeIf(key -> Records.topicOf(key).equals(topic));
            }
        });
    }

    /** Skips some records of another reader, in those topics that are the same for both. Without ids, the address decides. */
    public void takeSkips(SourcePast other, Records records, Set<String> topics) {
        Records taken = new Records();
        taken.addAll(records);
        for (String topic : records.topics()) {
            boolean areKnown = topicIds.containsKey(topic) && other.topicIds.containsKey(topic);
            boolean isSame =
                    areKnown ? topicIds.get(topic).equals(other.topicIds.get(topic)) : server.equals(other.server);
            if (!isSame || !topics.contains(topic)) {
                taken.removeTopic(topic);
            } else if (other.topicIds.containsKey(topic)) {
                topicIds.put(topic, other.topicIds.get(topic));
            }
        }
        skipped.addAll(taken);
        cut = taken.isEmpty() ? cut : Math.max(cut, other.cut);
    }

    /** Takes its positions. A record ahead of them will be read, so the state does not lack it. */
    public void forgetSkips(Map<String, Long> positions) {
        forgotten += cut + findLeftOut().count() - skipped.aheadOf(positions).count();
        skipped = new Records();
        passed = new Records();
        cut = 0;
    }

    public void bound() {
        cut += skipped.cutTo(MOST_RANGES) + passed.cutTo(MOST_RANGES);
    }

    /** For the agent and the SQL runner. Takes what its places begin with. */
    public Map<String, Object> describe(String prefix) {
        Records leftOut = findLeftOut();
        Map<String, Object> facts = new TreeMap<>();
        facts.put("source", title);
        facts.put("skipped", leftOut.count());
        facts.put("places", listSome(leftOut, prefix));
        facts.put("forgotten", forgotten);
        facts.put("cut", cut);
        facts.put("movedBack", movedBack);
        facts.put("began", began);
        facts.put("hasUnknownStart", hasUnknownStart);
        return facts;
    }

    /** Takes the positions in a snapshot of its run. */
    public List<String> describeForPlainFlink(Map<String, Long> positions) {
        advanceTo(positions);
        Records ahead = skipped.aheadOf(positions);
        List<String> lines = new ArrayList<>();
        if (!ahead.isEmpty()) {
            lines.add("Source " + title + " has not passed these skipped records, so plain Flink reads them: " + ahead);
        }
        if (!findLeftOut().isEmpty()) {
            lines.add("Source " + title + " leaves these records out. Without this state, plain Flink reads them: "
                    + findLeftOut());
        }
        if (cut > 0) {
            lines.add("Source " + title + " has skipped further records whose places are not known: " + cut);
        }
        if (!behind.isEmpty()) {
            lines.add("Source " + title
                    + " was moved back. Unless it begins at the oldest record, retention can make it jump to the end");
        }
        return lines;
    }

    /** A short text, which says where it is cut. */
    public static String listSome(Records records, String prefix) {
        String text = records.toText(prefix);
        int end = Math.max(text.lastIndexOf('+', LONGEST_LIST), text.lastIndexOf(',', LONGEST_LIST));
        return text.length() <= LONGEST_LIST ? text : text.substring(0, end < 0 ? LONGEST_LIST : end) + " and more";
    }
}
