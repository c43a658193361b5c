package dev.waterwheel.sql.connectors;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** What a source still has of the rows that were ever written to it. Times are in milliseconds since 1970. */
public final class Past {
    public enum Kind {
        /** It has partitions, with an offset for each record. */
        LOG,
        /** A directory that is watched. */
        FILES,
        /** It has only its present rows: a database, or files that are read once. */
        TABLE,
        /** No run has read it, so it begins where its options say. */
        NEW,
        /** Its system has not answered. */
        SILENT,
        NOT_KNOWN
    }

    public Kind kind;

    /** The name of a log's system, for people. */
    public String system = "";

    /** Why the source would not read all that it has; empty: it would. */
    public String obstacle = "";

    /** Compaction removes rows of it. In another log it removes only earlier versions. */
    public boolean ofEvents;

    /** It has the newest row of each key, so it takes back no row that was not read. */
    public boolean ofUpserts;

    /** The time from which the owner wants it read; -1: all of it. */
    public long since = -1;

    /** Of a log: the first offset of a replay and its end, by partition. */
    public final Map<String, long[]> ranges = new TreeMap<>();

    /** Offsets that retention has taken from what a replay should read, and the time since which all partitions are whole. */
    public long deleted;

    public long wholeSince = -1;

    /** Of the oldest record; -1: there is none. */
    public long oldest = -1;

    /** Null: not known. */
    public Boolean compacted = false;

    /** Of the newest file; -1: it has no files. */
    public long newestFile = -1;

    /** Why its rows can come in another order than they arrived in; empty: they cannot. */
    public String disorder = "";

    /** What the job has read and the source no longer has, where the source itself cannot tell; empty: nothing. */
    public String gone = "";

    public InputPast input = new InputPast();

    public Past(Kind kind) {
        this.kind = kind;
    }

    /** Offsets also count the marks of transactions, and what compaction has removed. -1: not known. */
    public long records() {
        return kind != Kind.LOG
                ? -1
                : ranges.values().stream()
                        .mapToLong(range -> range[1] - range[0])
                        .sum();
    }

    /** Whether a reader can tell when it has read all of these rows. */
    public boolean hasAnEnd() {
        return kind == Kind.LOG || newestFile >= 0;
    }

    /** Whether earlier versions of its rows can be missing. */
    public boolean forgetsVersions() {
        return kind == Kind.TABLE || !Boolean.FALSE.equals(compacted);
    }

    /** Takes the offset from which a partition should be read. */
    public void addPartition(String name, long wanted, long first, long timeOfFirst, long end) {
        ranges.put(name, new long[] {Math.min(Math.max(wanted, first), end), end});
        disorder = ranges.size() > 1 ? "has " + ranges.size() + " partitions" : "";
        if (first < end) {
            oldest = oldest < 0 ? timeOfFirst : Math.min(oldest, timeOfFirst);
        }
        if (wanted < first) {
            deleted += first - wanted;
            wholeSince = Math.max(wholeSince, timeOfFirst);
        }
    }

    public static String moment(long millis) {
        return Instant.ofEpochMilli(millis)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString()
                .replace('T', ' ');
    }

    public static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }
}
