package dev.waterwheel.sql.script;

import java.util.function.UnaryOperator;

/** Prints as another throwable does, but for what must not be read there. */
public final class Cause extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MOST = 600;

    private final String name;

    Cause(Throwable original, UnaryOperator<String> hide) {
        super(original.getMessage() == null ? null : hide.apply(original.getMessage()),
                original.getCause() == null || original.getCause() == original ? null : new Cause(original.getCause(), hide));
        name = original.getClass().getName();
        setStackTrace(original.getStackTrace());
    }

    @Override
    public String toString() {
        return getMessage() == null ? name : name + ": " + getMessage();
    }

    /** The message of the innermost cause that has one, without lists of what else could be right. */
    public static String telling(Throwable failure) {
        String text = failure.toString();
        for (Throwable next = failure; next != null; next = next.getCause()) {
            if (next.getMessage() != null && !next.getMessage().isBlank()) {
                text = next instanceof LinkageError || next instanceof ClassNotFoundException ? next.toString() : next.getMessage();
            }
        }
        int end = text.indexOf("\nWas expecting");
        text = (end < 0 ? text : text.substring(0, end)).replaceAll("\\s+", " ").trim();
        return text.length() > MOST ? text.substring(0, MOST) + "…" : text;
    }
}
