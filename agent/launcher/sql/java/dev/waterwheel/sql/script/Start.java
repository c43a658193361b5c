package dev.waterwheel.sql.script;

import java.util.Map;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;

/** What the agent says about this start or check; flink.SQLStart writes it. */
public final class Start {
    /** Whose state the job takes; empty: none. */
    public String snapshot = "";

    /** In a check: the run that works, if it has no snapshot yet. The start will take its state. */
    public String running = "";

    /** The job's own statements, which come as an argument of their own. */
    public transient JsonNode statements;

    /** The statements that wrote the snapshot, if the agent knows that they were others. */
    public JsonNode writer;

    /** The options of SQL in the configuration of the writer, if these differ. */
    public Map<String, String> writerSettings;

    /** The variables of the writer that differ. */
    public Map<String, String> writerEnv;

    /** The user gives up state that the statements cannot take. */
    public boolean allowLoss;

    /** The job exists already, and main() only waits for it again. */
    public boolean again;

    /** The value of $(WATERWHEEL_TERM). A shared Flink has no such variable: its jobs have terms of their own. */
    public int term;
}
