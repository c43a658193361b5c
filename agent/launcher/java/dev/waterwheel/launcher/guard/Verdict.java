package dev.waterwheel.launcher.guard;

/** What becomes of the state of one operator. */
final class Verdict {
    enum Kind {
        KEEPS,
        NOT_KNOWN,
        /** No operator reads the state any more, or a new one lacks it. */
        DROPPED,
        /** A restore of the state would fail. */
        UNREADABLE,
        /** The state can be restored, and may give wrong results. */
        DOUBTFUL
    }

    static final Verdict KEEPS = new Verdict(Kind.KEEPS, "");

    final Kind kind;

    /** Of a refusal, it follows the operator's name and a comma. */
    final String reason;

    Verdict(Kind kind, String reason) {
        this.kind = kind;
        this.reason = reason;
    }

    static Verdict notKnown(String reason) {
        return new Verdict(Kind.NOT_KNOWN, reason);
    }

    boolean refuses() {
        return kind != Kind.KEEPS && kind != Kind.NOT_KNOWN;
    }
}
