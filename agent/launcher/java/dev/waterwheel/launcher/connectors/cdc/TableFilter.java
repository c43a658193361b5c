package dev.waterwheel.launcher.connectors.cdc;

import java.util.Properties;
import java.util.regex.Pattern;

/** Tells the tables that a source captures, as Debezium does: by lists of regular expressions that ignore case. */
public final class TableFilter {
    static final String TABLES = "table.include.list";

    private final Pattern schemas;
    private final Pattern tables;

    public TableFilter(Properties settings) {
        schemas = compileList(settings.getProperty("schema.include.list", ".*"));
        tables = compileList(settings.getProperty(TABLES, settings.getProperty("table.whitelist", "")));
    }

    /** A comma in braces belongs to a quantifier. */
    private static Pattern compileList(String list) {
        return Pattern.compile(String.join("|", list.trim().split("\\s*,(?!\\d*})\\s*")), Pattern.CASE_INSENSITIVE);
    }

    /** It is false for each table of a source that lists none. */
    public boolean includes(String schema, String table) {
        return schemas.matcher(schema).matches()
                && tables.matcher(schema + "." + table).matches();
    }
}
