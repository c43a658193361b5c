package dev.waterwheel.sql.connectors;

/** The records of one split in a replay. */
public class Tally {
    public long read;
    /** Offsets that the system had deleted when the reader came to them. */
    public long skipped;
}
