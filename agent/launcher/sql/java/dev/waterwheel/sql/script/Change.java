package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.CHANGED_TABLE;
import static dev.waterwheel.internals.PlannerMembers.IS_TEMPORARY;

import java.util.List;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogManager;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.TableChange;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.AlterOperation;
import org.apache.flink.table.operations.ddl.AlterTableChangeOperation;
import org.apache.flink.table.operations.ddl.DropDatabaseOperation;
import org.apache.flink.table.operations.ddl.DropOperation;

/** What a DROP or an ALTER does to a table or a database. */
final class Change {
    final String database;

    /** Empty: the whole database. */
    final String table;

    final boolean lasting;
    final boolean drops;

    /** It only sets options. */
    final boolean repeatable;

    /** The table or database exists before the statement. */
    final boolean exists;

    private final String catalog;

    private Change(Operation operation, CatalogManager catalogs, String catalog, String database, String table) {
        this.catalog = catalog;
        this.database = database;
        this.table = table;
        Catalog in = catalogs.getCatalog(catalog).orElse(null);
        drops = operation instanceof DropOperation;
        lasting = in != null && DryCatalog.isLasting(in) && !Boolean.TRUE.equals(IS_TEMPORARY.ofAny(operation));
        exists = in != null && (table.isEmpty() ? in.databaseExists(database) : in.tableExists(new ObjectPath(database, table)));
        repeatable = operation instanceof AlterTableChangeOperation && onlyOptions(((AlterTableChangeOperation) operation).getTableChanges());
    }

    /** Null for any other statement. */
    static Change of(Operation operation, CatalogManager catalogs) {
        if (operation instanceof DropDatabaseOperation) {
            DropDatabaseOperation drop = (DropDatabaseOperation) operation;
            return new Change(operation, catalogs, drop.getCatalogName(), drop.getDatabaseName(), "");
        }
        ObjectIdentifier table = CHANGED_TABLE.ofAny(operation);
        if (table == null || !(operation instanceof DropOperation || operation instanceof AlterOperation)) {
            return null;
        }
        return new Change(operation, catalogs, table.getCatalogName(), table.getDatabaseName(), table.getObjectName());
    }

    static boolean onlyOptions(List<?> changes) {
        return changes.stream().allMatch(change -> change instanceof TableChange.SetOption || change instanceof TableChange.ResetOption);
    }

    boolean concerns(ContextResolvedTable other) {
        ObjectIdentifier name = other.getIdentifier();
        return name.getCatalogName().equals(catalog) && name.getDatabaseName().equals(database) && (table.isEmpty() || name.getObjectName().equals(table));
    }
}
