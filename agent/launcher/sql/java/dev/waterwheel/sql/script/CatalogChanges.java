package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.CATALOGS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.NopOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.CreateOperation;
import org.apache.flink.util.ExceptionUtils;

/**
 * Runs the statements that are neither SET nor INSERT. In a lasting catalog, a statement that can delete data, or that cannot be
 * repeated, runs once in the life of the job.
 */
public final class CatalogChanges {
    /** Keys of the statements that a later start must know to have run. */
    public final Set<String> ran = new TreeSet<>();

    /** Statements that a dry run has left to the start. */
    public final Set<Statement> pending = new LinkedHashSet<>();

    public final Set<Statement> skipped = new LinkedHashSet<>();

    /** Tables that a dry run has replaced, and whether the job reads them. */
    public final Map<ObjectIdentifier, Boolean> standIns = new HashMap<>();

    private final Predicate<String> done;

    /** Null in a dry run. */
    private final Journal store;

    /** No run has had this script, so a refusal stops nothing that works. */
    private boolean isNewScript;

    private boolean checksCatalogs = true;

    /** No record says what has run, so a statement counts as done if a lasting catalog no longer takes it. */
    private boolean mayHaveRun;

    private final Map<String, Integer> occurrences = new HashMap<>();

    /** Saves the keys of the statements that have run. */
    public interface Journal {
        void markDone(Set<String> keys) throws IOException;
    }

    private CatalogChanges(Predicate<String> done, Journal store) {
        this.done = done;
        this.store = store;
    }

    public static CatalogChanges real(Set<String> done, Journal store) {
        return new CatalogChanges(done::contains, store);
    }

    public static CatalogChanges dryRun(Set<String> done) {
        return new CatalogChanges(done::contains, null);
    }

    public static CatalogChanges dryRunOfNewScript(Set<String> done) {
        CatalogChanges changes = dryRun(done);
        changes.isNewScript = true;
        return changes;
    }

    /** A dry run of a script of which a job may have run any part, without a record of that. */
    public static CatalogChanges mayHaveRun() {
        CatalogChanges changes = dryRun(Set.of());
        changes.mayHaveRun = true;
        return changes;
    }

    /** A dry run of a script that has run already, without a record of that. */
    public static CatalogChanges ranBefore() {
        return new CatalogChanges(key -> true, null);
    }

    /** As {@link #ranBefore}, for a job that runs in this Flink. Its catalogs open, though the session lacks Flink's own options. */
    public static CatalogChanges ofRunningJob() {
        CatalogChanges changes = ranBefore();
        changes.checksCatalogs = false;
        return changes;
    }

    /** Whether the plan depends on a source that only the start creates or changes. */
    public boolean unplannable() {
        return standIns.containsValue(true);
    }

    public void run(Statement statement, TableEnvironmentImpl tables, Order order) {
        String key = key(statement.normalized());
        Operation operation;
        try {
            operation = tables.getParser().parse(statement.text()).get(0);
        } catch (ValidationException e) { // an ALTER does not fit the table that it has changed
            boolean hasRun = done.test(key) || mayHaveRun && altersLasting(statement, tables);
            if (!anyLasting(tables) || !statement.normalized().startsWith("ALTER") || !hasRun) {
                throw e;
            }
            skip(statement, key);
            return;
        }
        if (checksCatalogs) {
            CatalogOptions.check(operation, tables, isNewScript);
        }
        run(statement, key, operation, tables, order);
    }

    /** Runs one of the things that a statement does. Its name stays the same when the rest of the statement changes. */
    public void runPart(Statement statement, String name, Operation operation, TableEnvironmentImpl tables, Order order) {
        run(statement, key(name), operation, tables, order);
    }

    private static Map<String, Catalog> catalogs(TableEnvironmentImpl tables) {
        return CATALOGS.get(tables.getCatalogManager());
    }

    public static boolean anyLasting(TableEnvironmentImpl tables) {
        return catalogs(tables).values().stream().anyMatch(DryCatalog::isLasting);
    }

    /** Flink gives no operation for an ALTER that does not fit, so only its text names the catalog. */
    private static boolean altersLasting(Statement statement, TableEnvironmentImpl tables) {
        String target = statement.normalized().replaceFirst("^ALTER(TABLE|VIEW)(IFEXISTS)?", "");
        String catalog = catalogs(tables).keySet().stream()
                .filter(name -> target.startsWith(name.toUpperCase(Locale.ROOT) + "."))
                .findFirst()
                .orElse(tables.getCurrentCatalog());
        return tables.getCatalog(catalog).filter(DryCatalog::isLasting).isPresent();
    }

    private void run(Statement statement, String key, Operation operation, TableEnvironmentImpl tables, Order order) {
        boolean anyLasting = anyLasting(tables);
        Change change = Change.of(operation, tables.getCatalogManager());
        // Flink makes a NopOperation of ALTER TABLE IF EXISTS, whose table may exist at the next start.
        boolean once = change == null ? anyLasting && operation instanceof NopOperation : change.lasting && !change.repeatable;
        if (change != null) {
            // However a DROP is written, it is the same one.
            key = once && change.drops ? key("DROP " + change.database + "." + change.table) : key;
            order.change(statement, change, once && done.test(key));
        }
        if (once && done.test(key)) {
            skip(statement, key);
            return;
        }
        try {
            boolean writes = DryCatalog.watch(catalogs(tables), store == null ? standIns : null, () -> tables.executeInternal(operation));
            if (writes && store == null) {
                pending.add(statement);
            }
            if (once || writes) {
                record(key);
            }
        } catch (RuntimeException e) {
            boolean isInLasting = ExceptionUtils.findThrowable(e, DryCatalog.ExistsException.class).isPresent();
            boolean hasRun = done.test(key) || mayHaveRun && isInLasting;
            if (!anyLasting || !(operation instanceof CreateOperation) || !ExceptionUtils.stringifyException(e).contains("already exist")) {
                throw e;
            } else if (!hasRun) {
                throw skipped.isEmpty() ? e : new ValidationException(Cause.telling(e) + " A DROP in a lasting catalog runs only once: write ALTER TABLE, or drop the table yourself");
            }
            skip(statement, key);
        }
    }

    private String key(String text) {
        return Digests.digest(text, occurrences.merge(text, 1, Integer::sum));
    }

    private void skip(Statement statement, String key) {
        skipped.add(statement);
        ran.add(key);
    }

    /** The job does not start without the record. So a DROP that is repeated after a crash deletes nothing that the job wrote. */
    private void record(String key) {
        ran.add(key);
        try {
            if (store != null) {
                store.markDone(Set.of(key));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
