package dev.waterwheel.sql.tree;

import dev.waterwheel.sql.connectors.Connector;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Formats;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Trait;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The fields of a table's node, and which settings are known to be harmless. Any other one is not. */
public final class Option {
    /** These begin the name of a field: an option in the script, one that only a catalog has, an option of that catalog. */
    static final String OPTION = "option ";

    static final String PROPERTY = "property ";
    static final String CATALOG = "catalog option ";
    static final String COLUMN = "column ";
    /** The names of the physical columns in their order, one in each line. */
    static final String COLUMNS = "columns";
    /** The kinds of rows that a source gives. */
    static final String CHANGES = "changes";
    /** The database and the name of a table in a lasting catalog. */
    static final String PLACE = "place";

    /** The options and the setting that decide when a watermark advances, and so which rows are late. */
    static final Pattern OF_WATERMARKS =
            Pattern.compile("scan\\.watermark\\.(idle-timeout|emit\\.strategy)|table\\.exec\\.source\\.idle-timeout");

    /** Settings that change no result, or that act through the operators, which are compared themselves. */
    static final Pattern SETTING_FOR_SPEED = Pattern.compile(
            "table\\.(optimizer\\..*|display\\..*|generated-code\\..*|plan\\..*|dml-sync|sql-dialect"
                    + "|dynamic-table-options\\..*|builtin-.*|catalog-.*|resources\\..*|column-expansion-strategy|rtas-ctas\\..*"
                    + "|exec\\.(mini-batch\\..*|source\\..*|resource\\..*|async-(lookup|scalar|table|ml-predict)\\..*|uid\\..*"
                    + "|sort\\..*|spill-.*|simplify-operator-name-enabled|rank\\.topn-cache-size|window-agg\\.buffer-size-limit"
                    + "|interval-join\\.min-cleanup-interval|operator-fusion-codegen\\..*|local-hash-agg\\..*|disabled-operators"
                    + "|deduplicate\\.mini-batch\\..*|sink\\.(keyed-shuffle|upsert-materialize|rowtime-inserter|require-on-conflict)))");

    private Option() {}

    /** Saves an option so that other spellings of its value are equal. Only connector and formats stay readable. */
    static void put(Node table, String kind, String key, String value) {
        if (key.matches("connector|((key|value)\\.)?format")) {
            table.fields.put(kind + key, value);
        } else if (OptionRole.PARTS.includes(key) || OptionRole.ADDRESS.includes(key)) {
            table.secrets.put(kind + key, members(value));
        } else {
            table.secrets.put(
                    kind + key, List.of(key.equals("path") ? value.replaceAll("^(file:)?/+|/+$", "") : value));
        }
    }

    public static List<String> members(String list) {
        return Arrays.stream(list.split("[,;]")).map(String::trim).sorted().collect(Collectors.toList());
    }

    /** The key of an option or a property; empty: the field is none. */
    static String keyOf(String field) {
        for (String kind : List.of(OPTION, PROPERTY, CATALOG)) {
            if (field.startsWith(kind)) {
                return field.substring(kind.length());
            }
        }
        return "";
    }

    static String valueIn(Node table, String key) {
        return table.fields.getOrDefault(OPTION + key, table.field(PROPERTY + key));
    }

    static Connector connectorOf(Node table) {
        return Connectors.find(valueIn(table, "connector"));
    }

    /** Whether a table has all parts of another, and its path. */
    static boolean readsAllOf(Node old, Node now) {
        return valueIn(old, "path").equals(valueIn(now, "path"))
                && Stream.concat(old.fields.keySet().stream(), now.fields.keySet().stream())
                        .map(Option::keyOf)
                        .filter(OptionRole.PARTS::includes)
                        .allMatch(key -> members(valueIn(now, key)).containsAll(members(valueIn(old, key))));
    }

    /** A table without a format is read by its connector, or by its catalog. */
    static boolean isReadByName(Node table) {
        String format = formatOf(table);
        return format.isEmpty()
                ? valueIn(table, "connector").isEmpty() || connectorOf(table).has(Trait.READS_BY_NAME)
                : format.matches(Formats.BY_NAME);
    }

    static boolean isReadInOrder(Node table) {
        return formatOf(table).matches(Formats.IN_ORDER);
    }

    /** A file of Avro has the names of its columns in it. */
    private static String formatOf(Node table) {
        String format = valueIn(table, "format") + valueIn(table, "value.format");
        return format.equals("avro") && connectorOf(table).has(Trait.DIRECTORY) ? "json" : format;
    }
}
