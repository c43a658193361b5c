package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** One version of the statements of a triple. Its tables and views are its own, so many triples fit into one job. */
final class Version implements Cloneable {
    static final long SHIFT = 1_000_000;

    Query query;

    /** Of {l} and {r}. */
    List<Input> inputs;

    List<String> filters = List.of("TRUE", "TRUE");

    /** The filter of {l} stands in the query, if that has a place for it. */
    boolean inline;

    long seed;
    String tag = "1";

    /** The sink has a primary key. */
    boolean upserts;

    /** The column of the result to which {@link #SHIFT} is added; -1: none. */
    int shifted = -1;

    /** On the last column of the result. */
    String having = "TRUE";

    /** Ends the names of the sources. */
    String suffix = "";

    String moreOptions = "";

    /** A second INSERT, over the same view {l}; null: none. */
    Query added;

    Version copy() {
        try {
            return (Version) clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes the table NAME, and with {@link #added} the table NAME_added. */
    List<String> statements(String name) {
        List<String> statements = new ArrayList<>();
        for (int side = 0; side < (query.text.contains("{r}") ? 2 : 1); side++) {
            String view = name + "_" + "lr".charAt(side);
            statements.add(inputs.get(side).table(view + "_in" + suffix, seed + side, moreOptions));
            statements.add("CREATE VIEW " + view + " AS SELECT *, CAST(" + tag + " AS BIGINT) AS tag FROM " + view
                    + "_in" + suffix + " WHERE " + (side == 0 && hasInlineFilter() ? "TRUE" : filters.get(side)));
        }
        statements.add(sink(name, query, upserts));
        String filter =
                hasInlineFilter() ? filters.get(0).replaceAll("\\b(id|firm|status|cents|phase)\\b", "l.$1") : "TRUE";
        statements.add(insert(name, name, query.with("{filter}", "(" + filter + ")"), shifted, having));
        if (added != null) {
            statements.add(sink(name + "_added", added, upserts));
            statements.add(insert(name + "_added", name, added, -1, "TRUE"));
        }
        return statements;
    }

    boolean hasInlineFilter() {
        return inline && query.text.contains("{filter}");
    }

    private static String sink(String table, Query query, boolean upserts) {
        List<String> names = query.columnNames();
        String key = upserts && query.keys > 0
                ? ", PRIMARY KEY (" + String.join(", ", names.subList(0, query.keys)) + ") NOT ENFORCED"
                : "";
        String columns = names.stream().map(name -> name + " BIGINT").collect(Collectors.joining(", "));
        return "CREATE TABLE " + table + " (" + columns + key + ") WITH ('connector' = 'oracle', 'table-name' = '"
                + table + "')";
    }

    private static String insert(String table, String views, Query query, int shifted, String having) {
        List<String> names = query.columnNames();
        List<String> selected = new ArrayList<>(names);
        if (shifted >= 0) {
            selected.set(shifted, names.get(shifted) + " + " + SHIFT);
        }
        return "INSERT INTO " + table + " SELECT " + String.join(", ", selected) + " FROM ("
                + query.text.replace("{l}", views + "_l").replace("{r}", views + "_r") + ") AS result_("
                + String.join(", ", names) + ") WHERE " + having.replace("{last}", names.get(names.size() - 1));
    }
}
