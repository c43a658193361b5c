package dev.waterwheel.sql.script;

import static dev.waterwheel.internals.PlannerMembers.MODEL_EXISTS;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.CatalogBaseTable;
import org.apache.flink.table.catalog.GenericInMemoryCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ObjectPath;
import org.apache.flink.table.catalog.TemporaryOperationListener;
import org.apache.flink.table.catalog.exceptions.CatalogException;
import org.apache.flink.table.catalog.exceptions.DatabaseNotExistException;
import org.apache.flink.table.catalog.exceptions.FunctionNotExistException;
import org.apache.flink.table.catalog.exceptions.TableNotExistException;
import org.apache.flink.table.catalog.stats.CatalogColumnStatistics;
import org.apache.flink.table.catalog.stats.CatalogTableStatistics;

/** Stands before a lasting catalog. In a dry run it keeps all changes in memory, where later statements see them. */
public final class DryCatalog implements InvocationHandler {
    private static final Pattern WRITE = Pattern.compile("(create|drop|alter|rename)(\\w+)");
    private static final Pattern READ = Pattern.compile("get(Table|Database|Function|Model)|(table|database|function|model)Exists");

    private final String name;
    private final Catalog real;

    /** See {@link CatalogChanges#standIns}. Null: this is no dry run, and writes are only counted. */
    private final Map<ObjectIdentifier, Boolean> standIns;

    /** By kind and name; null: dropped. */
    private final Map<List<Object>, Object> changed = new HashMap<>();

    private int writes;

    /** A dry run would create what the lasting catalog has. */
    static final class ExistsException extends CatalogException {
        private static final long serialVersionUID = 1;

        ExistsException(String message) {
            super(message);
        }
    }

    private DryCatalog(String name, Catalog real, Map<ObjectIdentifier, Boolean> standIns) {
        this.name = name;
        this.real = real;
        this.standIns = standIns;
    }

    public static boolean isLasting(Catalog catalog) {
        return catalog.getClass() != GenericInMemoryCatalog.class && !(catalog instanceof ScriptCatalog);
    }

    /** Runs a statement, and reports whether it writes to a lasting catalog. Catalogs without changes in memory are put back. */
    static boolean watch(Map<String, Catalog> catalogs, Map<ObjectIdentifier, Boolean> standIns, Runnable statement) {
        catalogs.replaceAll((name, catalog) -> isLasting(catalog) && of(catalog) == null ? new DryCatalog(name, catalog, standIns).proxy() : catalog);
        List<DryCatalog> all = catalogs.values().stream().map(DryCatalog::of).filter(Objects::nonNull).collect(Collectors.toList());
        all.forEach(dry -> dry.writes = 0);
        try {
            statement.run();
        } finally {
            catalogs.replaceAll((name, catalog) -> of(catalog) != null && of(catalog).changed.isEmpty() ? of(catalog).real : catalog);
        }
        return all.stream().anyMatch(dry -> dry.writes > 0);
    }

    private static DryCatalog of(Catalog catalog) {
        Object handler = Proxy.isProxyClass(catalog.getClass()) ? Proxy.getInvocationHandler(catalog) : null;
        return handler instanceof DryCatalog ? (DryCatalog) handler : null;
    }

    private Catalog proxy() {
        Class<?>[] types = Stream.of(Catalog.class, TemporaryOperationListener.class).filter(type -> type.isInstance(real)).toArray(Class<?>[]::new);
        return (Catalog) Proxy.newProxyInstance(Catalog.class.getClassLoader(), types, this);
    }

    @Override
    public Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
        Matcher write = WRITE.matcher(method.getName());
        Matcher read = READ.matcher(method.getName());
        if (standIns == null) {
            writes += write.matches() ? 1 : 0;
        } else if (write.matches()) {
            writes += write(write.group(1), write.group(2).toLowerCase(Locale.ROOT), args, (Catalog) proxy) ? 1 : 0;
            return null;
        } else if (method.getName().equals("getFactory")) {
            return Optional.of(new StandIn.Factories(real.getFactory().orElse(null), table -> inMemory("table", table), standIns));
        } else if (read.matches()) {
            String kind = read.replaceFirst("$1$2").toLowerCase(Locale.ROOT);
            if (inMemory(kind, args[0])) {
                return read.group(1) == null ? exists(kind, args[0]) : get(kind, args[0]);
            }
        } else if (method.getName().matches("getTable(Column)?Statistics") && inMemory("table", args[0])) {
            return method.getReturnType() == CatalogTableStatistics.class ? CatalogTableStatistics.UNKNOWN : CatalogColumnStatistics.UNKNOWN;
        }
        try {
            return method.invoke(real, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    /** Whether the real catalog knows nothing of value about an object. So it is in a database that was created or dropped. */
    private boolean inMemory(String kind, Object path) {
        return changed.containsKey(List.of(kind, path))
                || path instanceof ObjectPath && changed.containsKey(List.of("database", ((ObjectPath) path).getDatabaseName()));
    }

    private boolean exists(String kind, Object path) {
        return inMemory(kind, path) ? changed.get(List.of(kind, path)) != null : reallyExists(kind, path);
    }

    private boolean reallyExists(String kind, Object path) {
        switch (kind) {
            case "database":
                return real.databaseExists((String) path);
            case "table":
                return real.tableExists((ObjectPath) path);
            case "function":
                return real.functionExists((ObjectPath) path);
            default:
                return MODEL_EXISTS.call(real, path);
        }
    }

    private Object get(String kind, Object path) throws Exception {
        Object found = changed.get(List.of(kind, path));
        if (found != null) {
            return found;
        } else if (kind.equals("database")) {
            throw new DatabaseNotExistException(name, (String) path);
        }
        throw kind.equals("function") ? new FunctionNotExistException(name, (ObjectPath) path) : new TableNotExistException(name, (ObjectPath) path);
    }

    /** Reports whether the real catalog would change. */
    private boolean write(String verb, String kind, Object[] args, Catalog self) throws Exception {
        if (!READ.matcher(kind + "Exists").matches()) {
            return true; // partitions and statistics
        }
        List<Object> key = List.of(kind, args[0]);
        boolean exists = exists(kind, args[0]);
        if (verb.equals("create") && exists) {
            if (!(Boolean) args[2]) {
                throw new ExistsException("The " + kind + " " + args[0] + " already exists in catalog " + name + ".");
            }
            return false;
        } else if (verb.equals("drop")) {
            if (exists) {
                changed.put(key, null);
            }
            return exists;
        } else if (verb.equals("rename") && kind.equals("table")) {
            ObjectPath from = (ObjectPath) args[0];
            changed.put(List.of(kind, new ObjectPath(from.getDatabaseName(), (String) args[1])), self.getTable(from));
            changed.put(key, null);
        } else if (kind.equals("table") && args[2] instanceof List && Change.onlyOptions((List<?>) args[2])
                && self.getTable((ObjectPath) args[0]).getOptions().equals(((CatalogBaseTable) args[1]).getOptions())) {
            return false;
        } else if (verb.equals("create") || verb.equals("alter") && !kind.equals("database")) {
            changed.put(key, args[1]);
        }
        return true;
    }
}
