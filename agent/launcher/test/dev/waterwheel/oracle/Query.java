package dev.waterwheel.oracle;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A query over the views {l} and {r}, whose result does not depend on how their rows interleave. Its columns are BIGINT, and the
 * first ones are its key. Both views have a column "tag", which is a constant. The filter of {l} can stand at {filter}
 * instead of in the view; Flink then plans other state.
 */
final class Query {
    private static final String SECONDS = "TIMESTAMPDIFF(SECOND, TIMESTAMP '2026-01-01 00:00:00', window_start)";
    private static final String TUMBLE = "TABLE(TUMBLE(TABLE {l}, DESCRIPTOR(ts), INTERVAL '1' DAY))";
    private static final String NEARBY = "l.ts BETWEEN r.ts - INTERVAL '6' HOUR AND r.ts + INTERVAL '6' HOUR";

    static final Query SUMS = totals("sums", 1, 3, "SELECT shop, COUNT(*), SUM(cents) FROM {l} GROUP BY shop");
    static final Query COPY = rows("copy", 1, 3, "SELECT id, firm, cents FROM {l}");
    static final Query JOIN = rows(
            "join",
            2,
            4,
            "SELECT l.id, r.id, l.firm, r.cents FROM {l} l JOIN {r} r ON l.firm = r.firm AND l.shop = r.shop WHERE {filter}");
    static final Query DAYS = timed(
            "days",
            0,
            3,
            "SELECT " + SECONDS + ", COUNT(*), SUM(cents) FROM " + TUMBLE + " GROUP BY window_start, window_end");
    static final Query TOP = rows(
            "top-N",
            2,
            4,
            "SELECT shop, n, id, cents FROM "
                    + "(SELECT *, ROW_NUMBER() OVER (PARTITION BY shop ORDER BY cents DESC, id) AS n FROM {l}) WHERE n <= 3");

    static final List<Query> ALL = List.of(
            SUMS,
            COPY,
            JOIN,
            DAYS,
            TOP,
            totals(
                    "two keys",
                    2,
                    4,
                    "SELECT firm, shop, COUNT(*), MAX(cents) FROM {l} l WHERE {filter} GROUP BY firm, shop"),
            totals("one filtered key", 1, 3, "SELECT firm, COUNT(DISTINCT shop), SUM(cents) FROM {l} GROUP BY firm"),
            totals(
                    "hidden key",
                    1,
                    3,
                    "SELECT shop, COUNT(*), MAX(n) FROM (SELECT firm, shop, SUM(cents) AS n FROM {l} GROUP BY firm, shop) GROUP BY shop"),
            totals("constant key", 2, 3, "SELECT tag, shop, SUM(cents) FROM {l} GROUP BY tag, shop"),
            totals("computed key", 2, 3, "SELECT MOD(id, 2), shop, SUM(cents) FROM {l} GROUP BY MOD(id, 2), shop"),
            totals(
                    "tested key",
                    0,
                    3,
                    "SELECT CASE WHEN cents > 50 THEN 1 ELSE 0 END, shop, COUNT(*) FROM {l} GROUP BY CASE WHEN cents > 50 THEN 1 ELSE 0 END, shop"),
            totals(
                    "tested sum",
                    1,
                    3,
                    "SELECT shop, SUM(CASE WHEN firm = 1 THEN cents ELSE 0 END), SUM(status) FROM {l} GROUP BY shop"),
            totals(
                    "union",
                    1,
                    3,
                    "SELECT shop, COUNT(*), SUM(cents) FROM (SELECT firm, shop, cents FROM {l} UNION ALL SELECT firm, shop, cents FROM {r}) GROUP BY shop"),
            totals(
                    "grouping sets",
                    0,
                    3,
                    "SELECT firm, shop, SUM(cents) FROM {l} GROUP BY GROUPING SETS ((firm, shop), (shop))"),
            totals(
                    "joined sums",
                    1,
                    3,
                    "SELECT l.shop, COUNT(*), SUM(r.cents) FROM {l} l JOIN {r} r ON l.firm = r.firm AND l.status = r.status WHERE {filter} GROUP BY l.shop"),
            rows("distinct", 0, 3, "SELECT DISTINCT firm, shop, status FROM {l}"),
            rows(
                    "join by a hidden key",
                    2,
                    3,
                    "SELECT l.id, r.id, r.cents FROM {l} l, {r} r WHERE l.firm = r.firm AND l.shop = r.shop AND {filter}"),
            rows(
                    "join with a test",
                    2,
                    4,
                    "SELECT l.id, r.id, l.tag, CASE WHEN l.cents > 50 THEN 1 ELSE 0 END FROM {l} l JOIN {r} r ON l.shop = r.shop AND l.status = r.status WHERE {filter}"),
            rows(
                    "left join",
                    0,
                    3,
                    "SELECT l.id, r.id, l.cents FROM {l} l LEFT JOIN {r} r ON l.firm = r.firm AND l.cents = r.cents"),
            rows(
                    "full join",
                    0,
                    3,
                    "SELECT COALESCE(l.id, 0), r.id, COALESCE(l.cents, 0) FROM {l} l FULL JOIN {r} r ON l.firm = r.firm AND l.cents = r.cents"),
            rows(
                    "semi join",
                    1,
                    2,
                    "SELECT id, cents FROM {l} l WHERE cents IN (SELECT cents FROM {r} r WHERE r.firm = l.firm)"),
            rows(
                    "anti join",
                    1,
                    2,
                    "SELECT id, cents FROM {l} l WHERE NOT EXISTS (SELECT 1 FROM {r} r WHERE r.firm = l.firm AND r.cents = l.cents)"),
            rows(
                    "top-N by two keys",
                    0,
                    3,
                    "SELECT shop, id, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, shop ORDER BY cents DESC, id) AS n FROM {l}) WHERE n <= 2"),
            timed(
                    "last row",
                    2,
                    4,
                    "SELECT firm, shop, id, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, shop ORDER BY ts DESC) AS n FROM {l}) WHERE n = 1"),
            timed(
                    "first row",
                    0,
                    3,
                    "SELECT id, firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm, shop ORDER BY p) AS n FROM {l}) WHERE n = 1"),
            timed(
                    "day as a key",
                    0,
                    2,
                    "SELECT EXTRACT(DAY FROM CAST(ts AS TIMESTAMP(3))), SUM(cents) FROM {l} GROUP BY EXTRACT(DAY FROM CAST(ts AS TIMESTAMP(3)))"),
            timed(
                    "hopping window",
                    0,
                    4,
                    "SELECT firm, shop, " + SECONDS + ", SUM(cents) FROM "
                            + "TABLE(HOP(TABLE {l}, DESCRIPTOR(ts), INTERVAL '6' HOUR, INTERVAL '12' HOUR)) GROUP BY firm, shop, window_start, window_end"),
            timed(
                    "top-N of a window",
                    0,
                    4,
                    "SELECT id, firm, n, cents FROM (SELECT *, ROW_NUMBER() OVER "
                            + "(PARTITION BY window_start, window_end, firm ORDER BY cents DESC, id) AS n FROM "
                            + TUMBLE + ") WHERE n <= 2"),
            timed(
                    "interval join",
                    0,
                    4,
                    "SELECT l.id, r.id, l.firm, r.cents FROM {l} l, {r} r WHERE l.firm = r.firm AND l.shop = r.shop AND {filter} AND "
                            + NEARBY),
            timed("running sum", 0, 2, "SELECT id, SUM(cents) OVER (PARTITION BY firm, shop ORDER BY ts) FROM {l}"),
            timed(
                    "running sum by arrival",
                    0,
                    2,
                    "SELECT id, SUM(cents) OVER (PARTITION BY shop ORDER BY p) FROM {l}"));

    final String name;
    final String text;

    /** How many of the first columns are the key; 0: it has none. */
    final int keys;

    final int columns;

    /** Its last column is a total that changes. */
    final boolean totals;

    /** It needs rows that are only appended, with their time. */
    final boolean timed;

    private Query(String name, int keys, int columns, String text, boolean totals, boolean timed) {
        this.name = name;
        this.keys = keys;
        this.columns = columns;
        this.text = text;
        this.totals = totals;
        this.timed = timed;
    }

    private static Query totals(String name, int keys, int columns, String text) {
        return new Query(name, keys, columns, text, true, false);
    }

    private static Query rows(String name, int keys, int columns, String text) {
        return new Query(name, keys, columns, text, false, false);
    }

    private static Query timed(String name, int keys, int columns, String text) {
        return new Query(name, keys, columns, text, false, true);
    }

    /** The same query with another part. */
    Query with(String part, String other) {
        return new Query(name, keys, columns, text.replace(part, other), totals, timed);
    }

    List<String> columnNames() {
        return IntStream.range(0, columns).mapToObj(i -> "c" + i).collect(Collectors.toList());
    }
}
