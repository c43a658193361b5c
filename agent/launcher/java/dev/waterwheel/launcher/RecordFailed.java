package dev.waterwheel.launcher;

/** Names the record that a task was processing when it failed. The agent reads the message, see flink/failure/record.go. */
public final class RecordFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Takes the record as TOPIC:PARTITION:OFFSET, and the lines of the statements at fault; empty: not known. */
    public RecordFailed(String record, String lines, Throwable cause) {
        super("record " + record + (lines.isEmpty() ? "" : " in lines " + lines), cause);
    }
}
