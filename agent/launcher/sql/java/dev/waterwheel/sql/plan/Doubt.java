package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.tree.Difference;
import java.util.Set;

/** Why it is not proven that a part of the new plan gives right results with the state that it would get. */
public final class Doubt {
    public static final int LAST = Integer.MAX_VALUE;

    /** The number of the step; -1: none. */
    public final int step;

    /** The one operator that it concerns; null: the whole step. */
    public final Plan.Operator operator;

    /** Identities of the tables whose results depend on it. */
    public final Set<String> tables;

    /** For people: its step or operator, in the words of SQL. */
    public final String label;

    /** For people: the operator, or the difference in the SQL. */
    public final String subject;
    /** Follows the subject and a comma; empty: the subject says all. */
    public final String reason;
    /** Of the doubts about one table, people are told those with the lowest rank. The others follow from these. */
    public final int rank;

    public final Kind kind;

    public enum Kind {
        /** Flink could restore the state. */
        MEANING,

        /** It comes from what happens to another step, or from a difference of the trees. */
        FOLLOWING,
        /** Flink cannot restore the state. */
        UNREADABLE
    }

    Doubt(int number, Plan.Step step, String reason, Kind kind) {
        this.step = number;
        operator = null;
        tables = step.tables;
        label = SqlWords.of(step.label);
        subject = label;
        this.reason = reason;
        rank = kind == Kind.FOLLOWING ? LAST : 0;
        this.kind = kind;
    }

    public Doubt(int number, Plan.Step step, Difference unclaimed) {
        this.step = number;
        operator = null;
        tables = Set.of(unclaimed.insert().table);
        label = SqlWords.of(step.label);
        subject = unclaimed.text;
        reason = unclaimed.reason.isEmpty()
                ? unclaimed.concernsAPosition() ? "so the source's position may point into other data" : ""
                : "but " + unclaimed.reason;
        rank = unclaimed.rank();
        kind = Kind.MEANING;
    }

    public Doubt(Plan.Operator operator, String reason, Kind kind) {
        step = operator.stateful ? operator.step : -1;
        this.operator = operator;
        tables = operator.feeds.keySet();
        label = SqlWords.of(operator.label);
        subject = label;
        this.reason = reason;
        rank = kind == Kind.FOLLOWING ? LAST : 0;
        this.kind = kind;
    }

    /** Whether it is a difference in the SQL, and not a fact about an operator. */
    public boolean isOfTheSql() {
        return !subject.equals(label);
    }

    /** Returns subject and reason as a clause that stands alone. */
    public String toClause() {
        if (reason.isEmpty()) {
            return subject;
        }
        return subject + (", " + reason).replaceFirst("^, which ", " ").replaceFirst("^, whose ", ": its ");
    }
}
