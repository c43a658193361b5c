package dev.waterwheel.launcher.guard;

import static dev.waterwheel.internals.ConnectorMembers.UPSERT_MODE;
import static dev.waterwheel.internals.GraphMembers.IS_INSERT_ONLY;

import dev.waterwheel.internals.Fields;
import java.util.regex.Pattern;

/** Tells whether an operator of the Table API may update or delete rows that it has sent. In doubt, it may. */
final class Changelogs {
    /** Operators that only append if their input does. */
    private static final Pattern APPENDING = Pattern.compile("\\w*(Calc|Correlate|Assigner|Window\\w*)|Expand|Match"
            + "|(Lookup|Interval|Temporal)Join|(Over|LocalGroup)Aggregate");

    private static final Pattern APPENDING_SOURCE = Pattern.compile("(File|Kafka|DataGenerator|NumberSequence)Source");
    private static final Pattern CHANGELOG_FORMAT =
            Pattern.compile("(?i).*(debezium|canal|maxwell|\\.ogg|changelog).*");

    private Changelogs() {}

    static boolean sourceChangesRows(Object source) {
        return !APPENDING_SOURCE.matcher(source.getClass().getSimpleName()).matches()
                || Fields.all(source).stream().anyMatch(Changelogs::readsChanges);
    }

    /** Takes the first word of the operator's description, and the operator. */
    static boolean operatorChangesRows(String kind, Object code) {
        Object insertOnly = IS_INSERT_ONLY.ofAny(code); // of a DataStream that becomes a table
        return insertOnly != null
                ? insertOnly.equals(false)
                : !APPENDING.matcher(kind).matches();
    }

    private static boolean readsChanges(Object part) {
        return CHANGELOG_FORMAT.matcher(part.getClass().getName()).matches()
                || Boolean.TRUE.equals(UPSERT_MODE.ofAny(part));
    }
}
