package dev.waterwheel.sql.trial;

/** flinkrest.Client.StartTry writes it. */
public final class Request {
    public String id;
    /** The most rows of each table. */
    public int rows;
    /** The most bytes of all tables together. */
    public long bytes;
    /** Show the tables that the statements read. */
    public boolean sources;
}
