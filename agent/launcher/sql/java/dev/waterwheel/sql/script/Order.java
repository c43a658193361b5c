package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.CALCITE_TREE;
import static dev.waterwheel.internals.PlannerMembers.EXPLAIN;

import dev.waterwheel.sql.connectors.OptionRole;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.flink.table.api.config.TableConfigOptions;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.SinkModifyOperation;

/**
 * Refuses a script whose result depends on an order that one job cannot keep: all INSERTs run at the same time, after all other
 * statements.
 */
public final class Order {
    /** How the planner prints a table that a query reads, also behind a view or in a subquery. */
    private static final Pattern SCAN = Pattern.compile("TableScan\\(table=\\[\\[([^,\\]]+), ([^,\\]]+), ([^,\\]]+)");

    private final TableEnvironmentImpl tables;
    private final boolean batch;
    private final List<Insert> inserts = new ArrayList<>();
    private final List<Consumer<Boolean>> checks = new ArrayList<>();

    private static final class Insert {
        Statement statement;
        ContextResolvedTable writes;
        Map<String, String> partition;
        boolean replaces;
        final List<ContextResolvedTable> reads = new ArrayList<>();

        boolean uses(Change change) {
            return change.concerns(writes) || reads.stream().anyMatch(change::concerns);
        }
    }

    public Order(TableEnvironmentImpl tables, boolean batch) {
        this.tables = tables;
        this.batch = batch;
    }

    public void insert(Statement statement, SinkModifyOperation operation) {
        Insert insert = new Insert();
        insert.statement = statement;
        insert.writes = operation.getContextResolvedTable();
        insert.partition = operation.getStaticPartitions();
        insert.replaces = operation.isOverwrite() || insert.writes.getResolvedSchema().getPrimaryKey().isPresent();
        Object query = CALCITE_TREE.ofAny(operation.getChild());
        SCAN.matcher(query == null ? "" : EXPLAIN.<String>call(query)).results()
                .map(scan -> ObjectIdentifier.of(scan.group(1), scan.group(2), scan.group(3)))
                .distinct()
                .forEach(name -> tables.getCatalogManager().getTable(name).ifPresent(insert.reads::add));
        int before = inserts.size();
        inserts.add(insert);
        checks.add(withState -> inserts.subList(0, before).forEach(earlier -> check(earlier, insert)));
    }

    void change(Statement statement, Change change, boolean done) {
        int before = inserts.size();
        checks.add(withState -> {
            Optional<Insert> earlier = inserts.subList(0, before).stream().filter(insert -> insert.uses(change)).findFirst();
            boolean later = inserts.subList(before, inserts.size()).stream().anyMatch(insert -> insert.uses(change));
            if (change.lasting && !done && before > 0 && (earlier.isPresent() || !later)) {
                throw statement.refuse("this statement would run before the INSERT in line " + earlier.orElse(inserts.get(before - 1)).statement.line
                        + ", not after it. Write it before the first INSERT, or run it yourself when the job has finished");
            } else if (!change.lasting && earlier.isPresent() && later) { // Flink would take the two tables for one
                throw statement.refuse("the INSERT in line " + earlier.get().statement.line + " and a later one run as one job, "
                        + "in which a table has one definition. Give the second table another name");
            } else if (change.lasting && change.drops && change.exists && !done && later && withState) {
                throw statement.refuse("this would delete data that belongs to the job's state. Remove the statement, "
                        + "or start without state by spec.upgradeMode: stateless");
            }
        });
    }

    /** Fails at the first statement that would not have its effect. */
    public void check(boolean withState) {
        checks.forEach(check -> check.accept(withState));
    }

    private void check(Insert earlier, Insert later) {
        if (earlier.statement.set != 0 && earlier.statement.set == later.statement.set) {
            return;
        }
        // Streams do not wait for each other in Flink's SQL client either.
        boolean waits = batch || tables.getConfig().get(TableConfigOptions.TABLE_DML_SYNC);
        String conflict;
        if (later.reads.stream().anyMatch(table -> same(table, earlier.writes) && (waits || isReadOnce(table)))) {
            conflict = "reads what the INSERT in line %d writes";
        } else if (waits && earlier.reads.stream().anyMatch(table -> same(table, later.writes))) {
            conflict = "writes what the INSERT in line %d reads";
        } else if (waits && same(earlier.writes, later.writes) && (earlier.replaces || later.replaces) && overlap(earlier.partition, later.partition)) {
            conflict = "and the INSERT in line %d can replace each other's rows";
        } else {
            return;
        }
        throw later.statement.refuse("this INSERT " + String.format(conflict, earlier.statement.line) + ", but all INSERTs run at the same time. "
                + "Use a view, or two jobs. If the order does not matter, put both into one STATEMENT SET");
    }

    private static boolean isReadOnce(ContextResolvedTable table) {
        return Tables.isFiles(table) && OptionRole.WATCHING.selectFrom(Tables.options(table)).isEmpty();
    }

    private static boolean overlap(Map<String, String> a, Map<String, String> b) {
        return a.keySet().stream().allMatch(column -> !b.containsKey(column) || a.get(column).equals(b.get(column)));
    }

    /** Two tables can be two names for the same data. */
    private static boolean same(ContextResolvedTable a, ContextResolvedTable b) {
        if (Tables.isFiles(a) && Tables.isFiles(b)) {
            String one = Tables.withoutScheme(Tables.options(a).getOrDefault("path", "")) + "/";
            String other = Tables.withoutScheme(Tables.options(b).getOrDefault("path", "")) + "/";
            return one.startsWith(other) || other.startsWith(one);
        }
        boolean server = OptionRole.SERVER.selectFrom(Tables.options(a)).equals(OptionRole.SERVER.selectFrom(Tables.options(b)));
        return a.getIdentifier().equals(b.getIdentifier()) || server && !Tables.locations(a).isEmpty() && Tables.locations(a).equals(Tables.locations(b));
    }
}
