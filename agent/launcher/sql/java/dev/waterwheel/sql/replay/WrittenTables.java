package dev.waterwheel.sql.replay;

import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.tree.OldKeys;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What the tables of a job have from earlier statements, which a replay of the present ones would not replace. */
public final class WrittenTables {
    /** See {@link Plan#leftKeys}. */
    public final Map<String, OldKeys> leftKeys;

    private final Plan before;
    private final Plan after;
    private final Set<String> written = new HashSet<>();
    private final Map<String, OldKeys> leftByThisEdit;

    public WrittenTables(Matching matching, Map<String, OldKeys> leftByThisEdit) {
        before = matching.before;
        after = matching.after;
        this.leftByThisEdit = leftByThisEdit;
        leftKeys = new TreeMap<>(before.leftKeys == null ? Map.of() : before.leftKeys);
        Set<String> present = after.inserts.keySet().stream()
                .map(table -> placeOf(after, table))
                .collect(Collectors.toSet());
        for (String table : before.inserts.keySet()) {
            String place = placeOf(before, table);
            written.add(place);
            boolean hadUnrecordedEdits = before.leftKeys == null && before.partial.contains(table);
            if (hadUnrecordedEdits || !present.contains(place)) {
                leftKeys.putIfAbsent(place, new OldKeys());
            }
        }
        written.addAll(leftKeys.keySet());
        leftByThisEdit.forEach((table, why) -> {
            if (!isNew(table)) {
                leftKeys.merge(placeOf(after, table), why, (earlier, now) -> now.orWorse(earlier));
            }
        });
    }

    private static String placeOf(Plan plan, String table) {
        String destination = plan.inserts.get(table).destination;
        return destination.isEmpty() ? table : destination;
    }

    /** Whether no statement of the job has written where a table is. A plan without a tree does not tell. */
    public boolean isNew(String table) {
        return before.tree != null && !written.contains(placeOf(after, table));
    }

    /** Null: the new statements write each key that the table has. */
    OldKeys oldKeysOf(String table) {
        return leftKeys.get(placeOf(after, table));
    }

    /** For people. */
    String causeOf(OldKeys keys) {
        if (keys.cause.isEmpty()) {
            return "it is not known what earlier SQL has written";
        }
        return (leftByThisEdit.containsValue(keys) ? "" : "in an earlier edit ") + keys.cause;
    }
}
