package dev.waterwheel.oracle;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** The rows that a sink has left in its table. */
final class Table implements Serializable {
    /** By their names. Flink runs in this process. */
    static final Map<String, Table> ALL = new ConcurrentHashMap<>();

    private static final long serialVersionUID = 1;

    private final List<List<Long>> beforeTheEdit = new ArrayList<>();
    private final List<List<Long>> afterTheEdit = new ArrayList<>();

    /** Rows that it was told to take back, and did not have. */
    private final List<List<Long>> unknown = new ArrayList<>();

    static Table named(String name) {
        return ALL.computeIfAbsent(name, key -> new Table());
    }

    /** The first columns are the key, by which a row replaces another. With none, a row is taken back by all its values. */
    synchronized void write(List<Long> row, boolean adds, int keys) {
        if (keys > 0) {
            beforeTheEdit.removeIf(other -> other.subList(0, keys).equals(row.subList(0, keys)));
            afterTheEdit.removeIf(other -> other.subList(0, keys).equals(row.subList(0, keys)));
        } else if (!adds && !afterTheEdit.remove(row) && !beforeTheEdit.remove(row)) {
            unknown.add(row);
        }
        if (adds) {
            (InputSource.edited ? afterTheEdit : beforeTheEdit).add(row);
        }
    }

    /** Sorted. Takes how the new statement would have written a row from before the edit. */
    synchronized List<String> rows(UnaryOperator<List<Long>> rewritten) {
        List<String> rows = afterTheEdit.stream().map(String::valueOf).collect(Collectors.toList());
        beforeTheEdit.forEach(row -> rows.add(String.valueOf(rewritten.apply(row))));
        unknown.forEach(row -> rows.add("taken back but never written: " + row));
        rows.sort(Comparator.naturalOrder());
        return rows;
    }
}
