package dev.waterwheel.sql;

import java.util.Locale;

/**
 * What an operator's state takes for granted, besides the sources, keys and contents of {@link Lineage}. State is kept only
 * if all its premises stay. docs/sql.md has the rules that follow from them.
 */
enum Premise {
    /** Which kinds of changes a source or a normalizer writes. */
    CHANGES("whose rows now change in another way than those that it has written"),

    /** The filters on rows that can be updated or deleted. */
    FILTER(
            "whose filter on changing rows differs, so rows would be taken back that never passed it, or be left behind"),

    /** A filter or constant that the planner can have moved into keys or results. */
    CONSTANT("whose state belongs to an earlier condition on %s"),

    /** The columns by which a table finds the rows that it has to update or delete. */
    OUTPUT("which could not find the rows that it has written, since their columns or their table differ"),

    TIME_ZONE("whose state was computed in another time zone (table.local-time-zone)"),
    SETTING("whose state was computed with another value of %s"),
    FUNCTION("whose state was computed with another class for the function %s"),

    /** The field of a source from which a column is read, if that is not found by the column's name. */
    COLUMN("whose state was computed when the column %s was read from another field"),

    /** Whether entries of the state have a time stamp. */
    TTL("whose state this Flink cannot restore when a TTL (table.exec.state.ttl, STATE_TTL) is added or removed"),

    /** An option of a source. */
    OPTION("whose position may point into other data, since the option '%s' differs");

    private final String reason;

    Premise(String reason) {
        this.reason = reason;
    }

    /** Its name in a plan. */
    String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Its name in a plan, for one column, option or function. */
    String key(String subject) {
        return key() + ":" + subject;
    }

    /** Null: a newer runner wrote the key. */
    static Premise of(String key) {
        for (Premise premise : values()) {
            if (key.equals(premise.key()) || key.startsWith(premise.key(""))) {
                return premise;
            }
        }
        return null;
    }

    /** Why state is not kept if the premise with this key differs. */
    String reason(String key) {
        return String.format(reason, subject(key));
    }

    /** The column, option or function of a key. */
    static String subject(String key) {
        return key.substring(key.indexOf(':') + 1);
    }

    /** A step that lacks it does not depend on it, so it counts only if both steps have it. */
    boolean isOptional() {
        return this == TIME_ZONE || this == FUNCTION || this == COLUMN;
    }

    /** Its digest is made of the planner's texts, which differ between versions of Flink. */
    boolean followsFromStatements() {
        return this == FILTER || this == CONSTANT || this == OUTPUT;
    }
}
