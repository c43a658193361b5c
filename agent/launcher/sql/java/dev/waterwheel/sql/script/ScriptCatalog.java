package dev.waterwheel.sql.script;

import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.CatalogDatabaseImpl;
import org.apache.flink.table.catalog.CatalogTable;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.exceptions.DatabaseAlreadyExistException;
import org.apache.flink.table.catalog.exceptions.DatabaseNotExistException;
import org.apache.flink.table.catalog.exceptions.TableAlreadyExistException;

/** Takes the place of a lake's catalog in a test or a try. It has the tables that the script creates, and opens nothing. */
public final class ScriptCatalog extends GenericInMemoryCatalog {
    private final String type;

    /** Takes the options of CREATE CATALOG. */
    public ScriptCatalog(String name, Map<String, String> options) {
        super(name, options.getOrDefault("default-database", "default"));
        type = options.get("type");
    }

    /** The lake may have any database, so a script need not create the one that it uses. */
    public void assumeDatabase(String name) {
        try {
            createDatabase(name, new CatalogDatabaseImpl(new HashMap<>(), null), true);
        } catch (DatabaseAlreadyExistException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A table of the lake names no connector. It gets the one that has the name of the catalog's type. */
    @Override
    public void createTable(ObjectPath path, CatalogBaseTable table, boolean ignoreIfExists)
            throws TableAlreadyExistException, DatabaseNotExistException {
        assumeDatabase(path.getDatabaseName());
        CatalogBaseTable stored = table;
        if (table instanceof CatalogTable) {
            Map<String, String> options = new HashMap<>(table.getOptions());
            options.putIfAbsent("connector", type);
            stored = ((CatalogTable) table).copy(options);
        }
        super.createTable(path, stored, ignoreIfExists);
    }

    /** Flink 1.20 asks this, and would look for a store of its own for such a table. */
    public boolean supportsManagedTable() {
        return false;
    }
}
