package dev.waterwheel.sql.detour;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;

/** The table of an INSERT or of a query, whose rows a {@link Detour} takes. */
public final class Output implements Serializable {
    private static final long serialVersionUID = 1;

    /** Counts the outputs of a script, from 0. */
    public int number;

    /** Of the table that the INSERT writes; empty: it is a query. */
    public String name;

    /** Of its statement. */
    public int line;

    public final List<String> columns = new ArrayList<>();
    public final List<LogicalType> types = new ArrayList<>();

    /** The indexes of the columns of the primary key; empty: there is none. */
    public final List<Integer> key = new ArrayList<>();

    /** Whether rows can be updated or deleted. It is known when the job is planned. */
    public boolean changes;
}
