package dev.waterwheel.sql.connectors;

/** What holds for each table of a connector. The runner takes none of these for granted unless the connector names it. */
public enum Trait {
    /** To plan its tables reads nothing outside the JobManager. */
    PLANS_ALONE,
    /** Its factory opens no connection and no file. */
    QUIET_FACTORY,
    /** It changes no row that it gets, holds none without a copy, and looks at a watermark only if an option says so. */
    COPIES_ROWS,
    /** It works at checkpoints or by the clock, whatever the watermark is. */
    BLIND_TO_WATERMARKS,
    /** Without a format, it finds a column by its name. */
    READS_BY_NAME,
    /** A job can have two readers of one table. */
    TWO_READERS,
    /** Two readers that start from one position get the same rows, and do not disturb each other. */
    SHARED_POSITION,
    /** `waterwheel seek` moves its position, and its options for the start do not. */
    SEEKABLE,
    /** Its system is asked before a new job starts too: what that lacks does not pass by itself, or loses rows. */
    ASKED_BEFORE_A_START,
    /** A script can create the tables of its catalog, so `try` and `test` need not open that. */
    DECLARED_IN_SCRIPT,
    NO_LOOKUPS,
    /** A table is the files below its option 'path'. */
    DIRECTORY,
    /** It finds its data by the table's name in the script. */
    FOUND_BY_NAME
}
