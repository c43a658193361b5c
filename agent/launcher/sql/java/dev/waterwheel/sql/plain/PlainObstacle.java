package dev.waterwheel.sql.plain;

import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/** Why a job cannot go on with its state on plain Flink. It has no text of the job: the agent makes the sentence. */
final class PlainObstacle {
    /** As in flink/testdata/plainexport.json. */
    public enum Kind {
        /** Other statements wrote the snapshot. */
        OTHER_SQL,
        /** A lasting catalog lacks a table that the job reads. */
        CATALOG,
        /** A CREATE TABLE AS cannot stand in the script. */
        TABLE_FROM_QUERY,
        /** The INSERTs mean something else at the end of the script. */
        ORDER,
        /** A replay has given these INSERTs a reader that plain Flink would merge with another. */
        REPLAY,
        /** Plain Flink plans no counterpart of this source. */
        SOURCE,
        /** The same of a sink. */
        SINK,
        /** The same of any other operator with state. */
        OPERATOR,
        /** Plain Flink plans an operator with state that the job does not have. */
        EMPTY,
        /** Plain Flink chains operators whose states do not fit into one task. */
        CHAIN
    }

    public final Kind kind;

    /** Of the statements that it concerns; empty: all, or not known. */
    public final Set<Integer> lines;

    public PlainObstacle(Kind kind, Collection<Integer> lines) {
        this.kind = kind;
        this.lines = new TreeSet<>(lines);
    }
}
