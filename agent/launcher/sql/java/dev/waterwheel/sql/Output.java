package dev.waterwheel.sql;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;

/** The table of an INSERT or of a query, whose rows a {@link Detour} takes. */
final class Output implements Serializable {
    private static final long serialVersionUID = 1;

    /** Counts the outputs of a script, from 0. */
    int number;

    /** Of the table that the INSERT writes; empty: it is a query. */
    String name;

    /** Of its statement. */
    int line;

    final List<String> columns = new ArrayList<>();
    final List<LogicalType> types = new ArrayList<>();

    /** The indexes of the columns of the primary key; empty: there is none. */
    final List<Integer> key = new ArrayList<>();

    /** Whether rows can be updated or deleted. It is known when the job is planned. */
    boolean changes;
}
