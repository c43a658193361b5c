package dev.waterwheel.sql.script;

import java.io.IOException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Prints as another throwable does, but for what must not be read there. */
public final class Cause extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int MOST = 600;

    private final String name;

    Cause(Throwable original, UnaryOperator<String> hide) {
        super(original.getMessage() == null ? null : hide.apply(original.getMessage()),
                findCause(original) == null ? null : new Cause(findCause(original), hide));
        name = original.getClass().getName();
        setStackTrace(original.getStackTrace());
    }

    /**
     * A lake tries several file systems for its warehouse. If all fail, it says that it has none for the scheme, and only suppresses
     * the failure of the one that knows the scheme, such as a missing bucket or a wrong key. A plain IOException is the lake's own
     * remark about a file system that it has passed over.
     */
    private static Throwable findCause(Throwable failure) {
        if (failure.getCause() != null || !lacksFileSystem(failure)) {
            return failure.getCause();
        }
        return Stream.of(failure.getSuppressed())
                .filter(attempt -> !lacksFileSystem(attempt) && attempt.getClass() != IOException.class)
                .findFirst()
                .orElse(null);
    }

    private static boolean lacksFileSystem(Throwable failure) {
        return failure.getClass().getSimpleName().matches("Unsupported(FileSystem|Scheme)\\w*");
    }

    @Override
    public String toString() {
        return getMessage() == null ? name : name + ": " + getMessage();
    }

    /** The message of the innermost cause that has one, without lists of what else could be right. */
    public static String telling(Throwable failure) {
        String text = failure.toString();
        for (Throwable next = failure; next != null; next = findCause(next)) {
            if (next.getMessage() != null && !next.getMessage().isBlank()) {
                text = next instanceof LinkageError || next instanceof ClassNotFoundException ? next.toString() : next.getMessage();
            }
        }
        int end = text.indexOf("\nWas expecting");
        text = (end < 0 ? text : text.substring(0, end)).replaceAll("\\s+", " ").trim();
        return text.length() > MOST ? text.substring(0, MOST) + "…" : text;
    }
}
