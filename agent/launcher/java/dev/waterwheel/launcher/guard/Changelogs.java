package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.GraphMembers.IS_INSERT_ONLY;

import dev.waterwheel.launcher.connectors.Connectors;
import java.util.regex.Pattern;

/** Tells whether an operator of the Table API may update or delete rows that it has sent. In doubt, it may. */
final class Changelogs {
    /** Operators that only append if their input does. */
    private static final Pattern APPENDING = Pattern.compile("\\w*(Calc|Correlate|Assigner|Window\\w*)|Expand|Match"
            + "|(Lookup|Interval|Temporal)Join|(Over|LocalGroup)Aggregate");

    private Changelogs() {}

    static boolean sourceChangesRows(Object source) {
        return Connectors.SOURCES.stream().noneMatch(connector -> connector.onlyAppends(source));
    }

    /** Takes the first word of the operator's description, and the operator. */
    static boolean operatorChangesRows(String kind, Object code) {
        Object insertOnly = IS_INSERT_ONLY.ofAny(code); // of a DataStream that becomes a table
        return insertOnly != null
                ? insertOnly.equals(false)
                : !APPENDING.matcher(kind).matches();
    }
}
