package dev.waterwheel.sql.planning;

import static dev.waterwheel.internals.PlannerMembers.LOOKUP_SPEC;
import static dev.waterwheel.internals.PlannerMembers.PRODUCED_TYPE;
import static dev.waterwheel.internals.PlannerMembers.SINK_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_ABILITIES;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_SPEC;

import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.types.logical.RowType;

/** Finds the tables of a planned job, and their places in the script. */
public final class UsedTables {
    private UsedTables() {}

    static List<UsedTable> of(Session session, PlannedJob job) {
        List<UsedTable> used = new ArrayList<>();
        for (Object node : job.nodes) {
            ContextResolvedTable table = Tables.of(node);
            if (table != null && !session.changes.standIns.containsKey(table.getIdentifier())) {
                boolean sink = SINK_SPEC.ofAny(node) != null;
                used.add(new UsedTable(
                        table.getIdentifier(),
                        Tables.options(table),
                        sink,
                        columnsOf(node, table),
                        text -> spells(session.script, text)));
            }
        }
        return used;
    }

    private static List<String> columnsOf(Object node, ContextResolvedTable table) {
        Optional<RowType> read = projection(node);
        return table.getResolvedSchema().getColumns().stream()
                .filter(Column::isPhysical)
                .map(Column::getName)
                .filter(column -> read.isEmpty() || read.get().getFieldNames().contains(column))
                .collect(Collectors.toList());
    }

    /** The row that a source gives after the planner has pushed its work into it. */
    private static Optional<RowType> projection(Object node) {
        Object lookup = LOOKUP_SPEC.ofAny(node);
        List<?> pushed = SOURCE_ABILITIES.ofAny(SOURCE_SPEC.ofAny(lookup == null ? node : lookup));
        return (pushed == null ? List.of() : pushed)
                .stream()
                        .flatMap(work -> PRODUCED_TYPE.<Optional<RowType>>call(work).stream())
                        .reduce((earlier, later) -> later);
    }

    /** Digests of the addresses that tables use, for {@code Plan.addresses}. */
    public static Set<String> digestAddresses(List<UsedTable> tables) {
        return tables.stream()
                .map(UsedTable::findServer)
                .filter(Objects::nonNull)
                .flatMap(server -> server.addresses().stream())
                .map(Digests::digest)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The statement that defines the table. For a table of a catalog, the first that names it. */
    public static Statement findStatement(UsedTable table, List<Statement> script) {
        String word = Pattern.quote(table.name.replaceAll("[\\s`]", "").toUpperCase(Locale.ROOT));
        Pattern defines = Pattern.compile(
                "(CREATE|CREATEORREPLACE|REPLACE|ALTER)(TEMPORARY)?TABLE(IF(NOT)?EXISTS)?([\\w-]+\\.){0,2}" + word
                        + "(\\(|WITH\\(|COMMENT'|(PARTITIONED|DISTRIBUTED)(BY|INTO)|LIKE|SET\\()");
        return script.stream()
                .filter(statement -> defines.matcher(statement.normalized()).lookingAt())
                .reduce((earlier, later) -> later)
                .or(() -> script.stream()
                        .filter(statement -> !statement.does("set") && spells(List.of(statement), table.name))
                        .findFirst())
                .orElse(script.get(0));
    }

    static boolean spells(List<Statement> script, String text) {
        return script.stream().anyMatch(statement -> statement.normalized().contains(text.toUpperCase(Locale.ROOT)));
    }
}
