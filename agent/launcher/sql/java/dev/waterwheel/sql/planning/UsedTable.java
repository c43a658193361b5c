package dev.waterwheel.sql.planning;

import static dev.waterwheel.internals.PlannerMembers.LOOKUP_SPEC;
import static dev.waterwheel.internals.PlannerMembers.PRODUCED_TYPE;
import static dev.waterwheel.internals.PlannerMembers.SINK_SPEC;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_ABILITIES;
import static dev.waterwheel.internals.PlannerMembers.SOURCE_SPEC;

import dev.waterwheel.sql.script.Statement;
import dev.waterwheel.sql.script.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.types.logical.RowType;

/** One use of a table by a job: as a source, for look-ups or as a sink. */
public final class UsedTable {
    /** As in {@code Plan.tables}. */
    public final String fullName;

    public final Map<String, String> options;
    public final boolean sink;

    /** The columns of the other system that the job reads or writes. One that is only declared need not exist there. */
    public final List<String> columns;

    private final String name;
    private final List<Statement> script;

    public UsedTable(
            ObjectIdentifier identifier,
            Map<String, String> options,
            boolean sink,
            List<String> columns,
            List<Statement> script) {
        fullName = identifier.asSummaryString();
        name = identifier.getObjectName();
        this.options = options;
        this.sink = sink;
        this.columns = columns;
        this.script = script;
    }

    public static List<UsedTable> of(Session session) {
        List<UsedTable> used = new ArrayList<>();
        for (Object node : session.job().nodes) {
            ContextResolvedTable table = Tables.of(node);
            if (table != null && !session.changes.standIns.containsKey(table.getIdentifier())) {
                boolean sink = SINK_SPEC.ofAny(node) != null;
                used.add(new UsedTable(
                        table.getIdentifier(), Tables.options(table), sink, columnsOf(node, table), session.script));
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

    public String connector() {
        return options.getOrDefault("connector", "");
    }

    public String label() {
        return "table " + name;
    }

    /** The statement that defines the table. For a table of a catalog, the first that names it. */
    public Statement statement() {
        String word = Pattern.quote(name.replaceAll("[\\s`]", "").toUpperCase(Locale.ROOT));
        Pattern defines = Pattern.compile(
                "(CREATE|CREATEORREPLACE|REPLACE|ALTER)(TEMPORARY)?TABLE(IF(NOT)?EXISTS)?([\\w-]+\\.){0,2}" + word
                        + "(\\(|WITH\\(|COMMENT'|(PARTITIONED|DISTRIBUTED)(BY|INTO)|LIKE|SET\\()");
        return script.stream()
                .filter(statement -> defines.matcher(statement.normalized()).lookingAt())
                .reduce((earlier, later) -> later)
                .or(() -> script.stream()
                        .filter(statement -> !statement.does("set") && says(statement, name))
                        .findFirst())
                .orElse(script.get(0));
    }

    /** Such as "topic orders". Only "such topic" if the script does not spell the value: a variable may hold a secret. */
    public String named(String kind, String value) {
        return script.stream().anyMatch(statement -> says(statement, value)) ? kind + " " + value : "such " + kind;
    }

    private static boolean says(Statement statement, String text) {
        return statement.normalized().contains(text.toUpperCase(Locale.ROOT));
    }
}
