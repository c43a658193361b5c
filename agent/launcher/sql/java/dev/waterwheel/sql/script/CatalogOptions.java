package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.CREATED_TABLE;
import static dev.waterwheel.internals.PlannerMembers.RESOURCES;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Trait;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.AlterCatalogOptionsOperation;
import org.apache.flink.table.operations.ddl.CreateCatalogOperation;
import org.apache.flink.table.operations.ddl.CreateTableOperation;
import org.apache.flink.table.resource.ResourceManager;

/** Asks a catalog's connector about its options before Flink opens it, since that sends requests already. */
final class CatalogOptions {
    private CatalogOptions() {}

    /** Throws if an operation would open a catalog with options that its connector refuses. */
    static void check(Operation operation, TableEnvironmentImpl tables, boolean isNewScript) {
        if (operation instanceof CreateTableOperation && isNewScript) {
            checkTable((CreateTableOperation) operation, tables);
        }
        Map<String, String> options = new HashMap<>();
        String name;
        if (operation instanceof CreateCatalogOperation) {
            name = ((CreateCatalogOperation) operation).getCatalogName();
            options.putAll(((CreateCatalogOperation) operation).getProperties());
        } else if (operation instanceof AlterCatalogOptionsOperation) {
            name = ((AlterCatalogOptionsOperation) operation).getCatalogName();
            tables.getCatalogManager()
                    .getCatalogDescriptor(name)
                    .ifPresent(
                            catalog -> options.putAll(catalog.getConfiguration().toMap()));
            options.putAll(((AlterCatalogOptionsOperation) operation).getProperties());
        } else {
            return;
        }
        // A SET of the script does not reach Flink's file systems.
        Map<String, String> ofFlink = tables.getConfig().getRootConfiguration().toMap();
        ClassLoader classes = RESOURCES.<ResourceManager>get(tables).getUserClassLoader();
        String fault = Connectors.find(options.getOrDefault("type", ""))
                .findCatalogFault(options, ofFlink, classes, isNewScript);
        if (!fault.isEmpty()) {
            throw new ValidationException("catalog " + name + " is not opened: " + fault);
        }
    }

    /** A dry run creates a table only in memory, so the lake itself would refuse it only at the start. */
    private static void checkTable(CreateTableOperation create, TableEnvironmentImpl tables) {
        String catalog = create.getTableIdentifier().getCatalogName();
        String type = tables.getCatalogManager()
                .getCatalogDescriptor(catalog)
                .map(described -> described.getConfiguration().getString("type", ""))
                .orElse("");
        CatalogTable table = CREATED_TABLE.call(create);
        String connector = table.getOptions().getOrDefault("connector", type);
        if (!create.isTemporary() && Connectors.find(type).has(Trait.DECLARED_IN_SCRIPT) && !connector.equals(type)) {
            throw new ValidationException("the catalog " + catalog + " holds only tables of "
                    + Connectors.find(type).title() + ", but this one has the connector '" + connector
                    + "'. Write CREATE TEMPORARY TABLE");
        }
    }
}
