package dev.waterwheel.sql;

import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/** What the agent says about this start or check; flink.SQLStart writes it. */
final class Start {
    /** Whose state the job takes; empty: none. */
    public String snapshot = "";

    /** The statements that wrote the snapshot, if the agent knows that they were others. */
    public JsonNode writer;

    /** The user gives up state that the statements cannot take. */
    public boolean allowLoss;

    /** The job exists already, and main() only waits for it again. */
    public boolean again;

    /** The value of $(WATERWHEEL_TERM). A shared Flink has no such variable: its jobs have terms of their own. */
    public int term;
}
