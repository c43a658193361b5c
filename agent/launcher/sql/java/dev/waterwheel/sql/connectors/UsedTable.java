package dev.waterwheel.sql.connectors;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.flink.table.catalog.ObjectIdentifier;

/** One use of a table by a job: as a source, for look-ups or as a sink. */
public final class UsedTable {
    /** As in {@code Plan.tables}. */
    public final String fullName;

    public final Map<String, String> options;
    public final boolean sink;

    /** The columns of the other system that the job reads or writes. One that is only declared need not exist there. */
    public final List<String> columns;

    public final String name;

    /** Tells whether the script spells a text. */
    private final Predicate<String> spelled;

    public UsedTable(
            ObjectIdentifier identifier,
            Map<String, String> options,
            boolean sink,
            List<String> columns,
            Predicate<String> spelled) {
        fullName = identifier.asSummaryString();
        name = identifier.getObjectName();
        this.options = options;
        this.sink = sink;
        this.columns = columns;
        this.spelled = spelled;
    }

    /** Returns null if tables of its connector are not asked. */
    public Server findServer() {
        return Connectors.of(options).findServer(options);
    }

    /** Whether a message may repeat a value. One that the script does not spell comes from a variable. */
    public boolean isSpelled(String value) {
        return spelled.test(value);
    }

    public String label() {
        return "table " + name;
    }

    /** Such as "topic orders". Only "such topic" if the script does not spell the value: a variable may hold a secret. */
    public String named(String kind, String value) {
        return spelled.test(value) ? kind + " " + value : "such " + kind;
    }
}
