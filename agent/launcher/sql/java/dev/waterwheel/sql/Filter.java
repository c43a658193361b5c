package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.flink.table.catalog.ContextResolvedTable;

/** One condition that drops rows in an optimized plan. */
final class Filter {
    /** How connectors print conditions that one value meets, and how the planner lists one partition. */
    private static final Pattern ONE_VALUE =
            Pattern.compile("(?i)(?<![<>!])=[( ]|equals|IS.?NULL|IS.?(TRUE|FALSE)|NOT\\(\\w|^\\w+$|^\\{[^}]*}$");

    /** The same for the same condition on the same columns, whatever their aliases. */
    final String text;

    final Origin reads;

    /** What has one value in all rows that pass; null: nothing. */
    final Origin pinned;

    private Filter(String text, Origin reads, Origin pinned) {
        this.text = text;
        this.reads = reads;
        this.pinned = pinned;
    }

    static Filter of(Expression condition, String text, List<Origin> row) {
        Expression pinned = condition.pinned();
        return new Filter(text, Origin.of(condition, row), pinned == null ? null : Origin.of(pinned, row));
    }

    /** A condition that a connector applies is known only by its text. It counts for each column that it names. */
    static List<Filter> inConnector(String text, ContextResolvedTable table) {
        List<Filter> filters = new ArrayList<>();
        for (String column :
                text.isEmpty() ? List.<String>of() : table.getResolvedSchema().getColumnNames()) {
            if (Pattern.compile("(?<![\\w'])" + Pattern.quote(column) + "(?![\\w('])")
                    .matcher(text)
                    .find()) {
                Origin reads = Origin.ofColumn(Tables.name(table) + "." + column, 0);
                boolean onePartition = text.startsWith("{")
                        && Pattern.compile("[{ ]" + Pattern.quote(column) + "=[^,}]*")
                                        .matcher(text)
                                        .results()
                                        .map(found -> found.group().substring(1))
                                        .distinct()
                                        .count()
                                == 1;
                filters.add(new Filter(
                        text, reads, onePartition || ONE_VALUE.matcher(text).find() ? reads : null));
            }
        }
        return filters;
    }

    /** The same filter, seen from an operator with several inputs. Both of them can read one table. */
    Filter before(int input) {
        return new Filter(input + ":" + text, reads, pinned);
    }

    /** For people: the column without its table. */
    String subject() {
        return reads.columns.stream()
                .findFirst()
                .map(column -> column.substring(column.lastIndexOf('.') + 1))
                .orElse("a computed column");
    }
}
