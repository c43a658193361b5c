package dev.waterwheel.sql.connectors;

/** What another system has said about a table. It never has the words of a client library, which can repeat a part of a login. */
public final class Finding {
    public enum Kind {
        /** Nothing was found that keeps the job from starting. */
        PASSED,

        /** The job would fail. */
        REFUSED,

        /** The address does not answer. */
        SILENT,

        NOT_KNOWN
    }

    public final UsedTable table;
    public final Kind kind;
    public final String text;

    /** The options at fault, for people; empty: none. */
    public final String options;

    private Finding(UsedTable table, Kind kind, String options, String text) {
        this.table = table;
        this.kind = kind;
        this.options = options;
        this.text = text;
    }

    public static Finding passed(UsedTable table, String text) {
        return new Finding(table, Kind.PASSED, "", text);
    }

    public static Finding refused(UsedTable table, String options, String text) {
        return new Finding(table, Kind.REFUSED, options, text);
    }

    /** The agent takes the words "does not answer" for a fault that passes, and would try again by itself. */
    public static Finding silent(UsedTable table, String options, String system) {
        return new Finding(table, Kind.SILENT, options, system + " gives no answer");
    }

    public static Finding notKnown(UsedTable table, String text) {
        return new Finding(table, Kind.NOT_KNOWN, "", text);
    }

    public static Finding failed(UsedTable table, String system, Throwable failure) {
        return notKnown(
                table,
                system + " could not be asked ("
                        + Background.rootCause(failure).getClass().getSimpleName() + ")");
    }
}
