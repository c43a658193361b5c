package dev.waterwheel.sql;

/** Says which statement Flink does not take, by its place in the script, and why. */
public final class StatementException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StatementException(String message, Throwable cause) {
        super(message, cause);
    }
}
