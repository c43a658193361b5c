package dev.waterwheel.launcher.guard;

import java.util.ArrayList;
import java.util.List;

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

    /** It counts for the id of a change, so its words stay. */
    final String reason;

    /** The same for people. Of a refusal, each can follow the operator's name and a comma. */
    final List<String> clauses;

    Verdict(Kind kind, String reason) {
        this(kind, reason, List.of(reason));
    }

    Verdict(Kind kind, String reason, List<String> clauses) {
        this.kind = kind;
        this.reason = reason;
        this.clauses = clauses;
    }

    /** Returns a verdict of this kind with the reasons of both. */
    Verdict and(Verdict next) {
        List<String> both = new ArrayList<>(clauses);
        both.addAll(next.clauses);
        return new Verdict(kind, reason + ", and " + next.reason, both);
    }

    static Verdict notKnown(String reason) {
        return new Verdict(Kind.NOT_KNOWN, reason);
    }

    boolean refuses() {
        return kind != Kind.KEEPS && kind != Kind.NOT_KNOWN;
    }
}
