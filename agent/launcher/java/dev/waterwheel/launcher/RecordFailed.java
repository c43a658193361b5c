package dev.waterwheel.launcher;

/** Names the record that is proven to be the cause of a failure. The agent reads the message, see flink/failure/record.go. */
public final class RecordFailed extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Takes the record's place, the lines of the statements at fault (empty: not known), and what has failed for the record. */
    public RecordFailed(String record, String lines, String proof, Throwable cause) {
        super("record " + record + (lines.isEmpty() ? "" : " in lines " + lines) + ", proven by " + proof, cause);
    }
}
