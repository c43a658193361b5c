package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.RESOURCES;

import dev.waterwheel.sql.connectors.Connectors;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.ddl.AlterCatalogOptionsOperation;
import org.apache.flink.table.operations.ddl.CreateCatalogOperation;
import org.apache.flink.table.resource.ResourceManager;

/** Asks a catalog's connector about its options before Flink opens it, since that sends requests already. */
final class CatalogOptions {
    private CatalogOptions() {}

    /** Throws if an operation would open a catalog with options that its connector refuses. */
    static void check(Operation operation, TableEnvironmentImpl tables, boolean isNewScript) {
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
}
