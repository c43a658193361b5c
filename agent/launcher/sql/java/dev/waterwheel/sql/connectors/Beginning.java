package dev.waterwheel.sql.connectors;

import java.util.Map;
import java.util.TreeMap;

/** Where a source has begun to read again. Plans keep it, since the source may not have found its partitions yet. */
public final class Beginning {
    public String id;
    /** In milliseconds since 1970. */
    public long began;
    /** The time from which it reads; -1: from the first row. */
    public long since = -1;
    /** How many it had to read; -1: not known. */
    public long records = -1;

    /** These are as in {@link Past}. The ranges are dropped when a snapshot shows that the replay has ended. */
    public Map<String, long[]> ranges = new TreeMap<>();

    public long newestFile = -1;
    public String gone = "";
    public boolean holdsEventTime;

    /** The account in that snapshot; -1: there is none. */
    public long read = -1;

    public long skipped;

    /** Whether the source reads up to a known end, and its account is not closed. */
    public boolean awaitsItsEnd() {
        return !ranges.isEmpty() || newestFile >= 0;
    }
}
