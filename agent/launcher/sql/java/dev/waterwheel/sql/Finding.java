package dev.waterwheel.sql;

/** What another system has said about a table. It never has the words of a client library, which can repeat a part of a login. */
final class Finding {
    enum Kind {
        /** Nothing was found that keeps the job from starting. */
        PASSED,

        /** The job would fail. */
        REFUSED,

        /** The address does not answer. */
        SILENT,

        NOT_KNOWN
    }

    final UsedTable table;
    final Kind kind;
    final String text;

    /** The options at fault, for people; empty: none. */
    final String options;

    private Finding(UsedTable table, Kind kind, String options, String text) {
        this.table = table;
        this.kind = kind;
        this.options = options;
        this.text = text;
    }

    static Finding passed(UsedTable table, String text) {
        return new Finding(table, Kind.PASSED, "", text);
    }

    static Finding refused(UsedTable table, String options, String text) {
        return new Finding(table, Kind.REFUSED, options, text);
    }

    /** The agent takes the words "does not answer" for a fault that passes, and would try again by itself. */
    static Finding silent(UsedTable table, String options, String system) {
        return new Finding(table, Kind.SILENT, options, system + " gives no answer");
    }

    static Finding notKnown(UsedTable table, String text) {
        return new Finding(table, Kind.NOT_KNOWN, "", text);
    }

    static Finding failed(UsedTable table, String system, Throwable failure) {
        return notKnown(
                table,
                system + " could not be asked ("
                        + Background.rootCause(failure).getClass().getSimpleName() + ")");
    }
}
