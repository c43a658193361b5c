package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** An INSERT over a {@link SalesLog}, and the table that it gives for all rows that were ever written. No Flink computes that. */
final class SalesQuery implements Cloneable {
    enum Shape {
        TOTAL,
        BY_HOUR,
        /** Each sale with each other of its shop. */
        PAIRS,
        TOP_BY_PLACE,
        TOP_BY_SALE,
        LATEST,
        /** Appended rows that overwrite each other in the table. */
        COPY
    }

    private static final int HOUR = 3600;

    final String name;
    final Shape shape;
    String stored;
    boolean lowerCase;
    int above;
    String total = "SUM";
    String having = "";
    int places = 2;
    int plus;

    /** Its table keeps what a run has written after its last snapshot. */
    boolean isAhead;

    private final SalesLog source;

    SalesQuery(String name, Shape shape, SalesLog source) {
        this.name = name;
        this.shape = shape;
        this.source = source;
        stored = name;
    }

    SalesQuery copy() throws CloneNotSupportedException {
        return (SalesQuery) clone();
    }

    List<String> statements() {
        return List.of(
                "CREATE TABLE " + name
                        + " (k STRING, n BIGINT, v BIGINT, PRIMARY KEY (k, n) NOT ENFORCED) WITH ('connector' = 'oracle', 'table-name' = '"
                        + stored + (isAhead ? "', " + TableFacts.AHEAD : "'") + ")",
                "INSERT INTO " + name + " "
                        + select().replace("KEY", lowerCase ? "LOWER(shop)" : "shop")
                                .replace("SALES", source.name));
    }

    private String select() {
        String where = above == 0 ? "" : " WHERE cents > " + above;
        String value = total + "(cents) + " + plus;
        String end = having.isEmpty() ? "" : " HAVING COUNT(*) " + having + " 3";
        String ranked =
                " FROM (SELECT k, cents, ROW_NUMBER() OVER (PARTITION BY k ORDER BY %s DESC) AS rn FROM (SELECT *, KEY AS k FROM SALES"
                        + where + ")) WHERE rn <= ";
        switch (shape) {
            case TOTAL:
                return "SELECT KEY, 0, " + value + " FROM SALES" + where + " GROUP BY KEY" + end;
            case BY_HOUR:
                return "SELECT KEY, TIMESTAMPDIFF(HOUR, TIMESTAMP '1970-01-01 00:00:00', window_start), " + value
                        + " FROM TABLE(TUMBLE(TABLE SALES, DESCRIPTOR(ts), INTERVAL '1' HOUR))" + where
                        + " GROUP BY KEY, window_start, window_end" + end;
            case PAIRS:
                return "SELECT KEY, 0, " + value + " FROM SALES JOIN (SELECT shop AS other FROM SALES) ON shop = other"
                        + where + " GROUP BY KEY" + end;
            case TOP_BY_PLACE:
                return "SELECT k, rn, cents + " + plus + String.format(ranked, "cents") + places;
            case TOP_BY_SALE:
                return "SELECT k, cents, cents + " + plus + String.format(ranked, "cents") + places;
            case LATEST:
                return "SELECT k, 0, cents + " + plus + String.format(ranked, "p") + 1;
            default:
                return "SELECT KEY, 0, cents + " + plus + " FROM SALES" + where;
        }
    }

    Set<String> found() {
        return new TreeSet<>(Table.copies(Map.of(stored, Table.named(stored)))
                .get(stored)
                .byKey
                .values());
    }

    Set<String> expected() {
        Map<List<Object>, List<Long>> groups = new HashMap<>();
        for (Sale sale : source.rows()) {
            boolean isOpen = shape == Shape.BY_HOUR && sale.second >= source.closedUntil();
            long times = shape == Shape.PAIRS
                    ? source.rows().stream()
                            .filter(other -> other.shop.equals(sale.shop))
                            .count()
                    : 1;
            if ((above == 0 || sale.cents > above) && !isOpen) {
                List<Object> key = List.of(
                        lowerCase ? sale.shop.toLowerCase(Locale.ROOT) : sale.shop,
                        shape == Shape.BY_HOUR ? sale.second / HOUR : 0);
                List<Long> group = groups.computeIfAbsent(key, none -> new ArrayList<>());
                if (sale.isTakenBack) {
                    takeBack(sale.cents, group);
                } else {
                    group.addAll(Collections.nCopies((int) times, sale.cents));
                }
            }
        }
        groups.values().removeIf(List::isEmpty);
        Set<String> rows = new TreeSet<>();
        groups.forEach((key, cents) -> resultsOf(key.get(1), cents)
                .forEach((n, v) -> rows.add("{k=" + key.get(0) + ", n=" + n + ", v=" + (v + plus) + "}")));
        return rows;
    }

    /** Without batches, a count and a sum ignore that for an empty key, and otherwise do not ask whether they have had the row. */
    private static void takeBack(long cents, List<Long> group) {
        if (group.size() <= 1) {
            group.clear();
        } else {
            long first = group.remove(0);
            group.set(0, group.get(0) + first - cents);
        }
    }

    private Map<Object, Long> resultsOf(Object hour, List<Long> cents) {
        long last = cents.get(cents.size() - 1);
        if (shape == Shape.LATEST || shape == Shape.COPY) {
            return Map.of(hour, last);
        } else if (shape == Shape.TOP_BY_PLACE || shape == Shape.TOP_BY_SALE) {
            Map<Object, Long> top = new HashMap<>();
            cents.stream()
                    .sorted(Comparator.reverseOrder())
                    .limit(places)
                    .forEach(one -> top.put(shape == Shape.TOP_BY_SALE ? one : top.size() + 1, one));
            return top;
        }
        boolean passes = having.isEmpty() || (having.equals(">") ? cents.size() > 3 : cents.size() < 3);
        Map<String, Long> totals = Map.of(
                "SUM",
                cents.stream().reduce(0L, Long::sum),
                "MAX",
                Collections.max(cents),
                "COUNT",
                (long) cents.size(),
                "LAST_VALUE",
                last);
        return passes ? Map.of(hour, totals.get(total)) : Map.of();
    }
}
