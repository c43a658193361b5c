package dev.waterwheel.sql;

import java.util.Set;

/** Why it is not proven that a part of the new plan gives right results with the state that it would get. */
final class Doubt {
    /** The number of the step; -1: none. */
    final int step;

    /** The one operator that it concerns; null: the whole step. */
    final Plan.Operator operator;

    /** Identities of the tables whose results depend on it. */
    final Set<String> tables;

    final String label;

    /** Follows the label and a comma. */
    final String reason;

    final Kind kind;

    enum Kind {
        /** Flink could restore the state. */
        MEANING,

        /** It comes from what happens to another step. */
        NEIGHBOUR,

        /** Flink cannot restore the state. */
        UNREADABLE
    }

    Doubt(int number, Plan.Step step, String reason, Kind kind) {
        this.step = number;
        operator = null;
        tables = step.tables;
        label = step.label;
        this.reason = reason;
        this.kind = kind;
    }

    Doubt(Plan.Operator operator, String reason, Kind kind) {
        step = operator.stateful ? operator.step : -1;
        this.operator = operator;
        tables = operator.feeds.keySet();
        label = operator.label;
        this.reason = reason;
        this.kind = kind;
    }
}
