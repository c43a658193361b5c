package dev.waterwheel.sql.planning;

import dev.waterwheel.sql.plan.Identities;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.script.Tables;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.operations.SinkModifyOperation;

/**
 * Numbers the INSERTs of a script by their reader. Statements with different numbers are planned apart, so they share no source and
 * no state. That lets some statements read a source again while the others keep their position in it.
 */
public final class Readers {
    private Readers() {}

    /** Each table keeps its reader. A new one takes that of the tables that are gone, since it may continue from their state. */
    static List<Integer> kept(Session session, Plan before) {
        List<ContextResolvedTable> sinks = session.inserts.values().stream()
                .map(SinkModifyOperation::getContextResolvedTable)
                .collect(Collectors.toList());
        if (before.inserts.values().stream().allMatch(inserts -> inserts.reader == 0)) {
            return Collections.nCopies(sinks.size(), 0);
        }
        Map<String, Plan.Table> tables = Identities.identify(sinks, before);
        List<Plan.Inserts> earlier = sinks.stream()
                .map(sink -> before.inserts.get(tables.get(Tables.name(sink)).identity))
                .collect(Collectors.toList());
        int ofNew = before.inserts.values().stream()
                .min(Comparator.<Plan.Inserts, Boolean>comparing(earlier::contains)
                        .thenComparingInt(inserts -> inserts.reader))
                .orElseThrow()
                .reader;
        return earlier.stream()
                .map(inserts -> inserts == null ? ofNew : inserts.reader)
                .collect(Collectors.toList());
    }

    /** Some tables get one reader that no operator with state has. If they are all, the job is planned as plain Flink does it. */
    public static List<Integer> withOwn(Set<String> tables, Matching matching) {
        Plan plan = matching.after;
        int highest = matching.before.inserts.values().stream()
                .mapToInt(inserts -> inserts.reader)
                .max()
                .orElse(0);
        int own = tables.containsAll(plan.inserts.keySet()) ? 0 : highest + 1;
        return plan.tree.inserts.stream()
                .map(insert -> tables.contains(insert.table) ? own : plan.inserts.get(insert.table).reader)
                .collect(Collectors.toList());
    }
}
