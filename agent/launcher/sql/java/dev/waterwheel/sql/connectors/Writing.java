package dev.waterwheel.sql.connectors;

/** What a table does with a row that is written again, which decides what stays after a start from an older or empty state. */
public enum Writing {
    /** The row is there twice. */
    APPENDS("Appends"),
    /** The row replaces the one with its key. A row that is not written or deleted again stays. */
    REPLACES("Replaces"),
    /** The table keeps no rows. */
    DISCARDS("Discards"),
    NOT_KNOWN("");

    /** As flink.Writing. */
    public final String word;

    Writing(String word) {
        this.word = word;
    }
}
