package dev.waterwheel.sql.detour;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.types.RowKind;

/**
 * The table that a stream of changes describes, in the order in which its rows first came. Past a limit it leaves rows out, but it
 * never holds a row that the whole table lacks.
 */
public final class HeldRows {
    /** What a value costs besides its text. */
    private static final int BYTES_OF_A_CELL = 8;

    private final List<Integer> key;
    private final int mostRows;
    private final long mostBytes;
    private final TreeMap<Long, List<String>> rows = new TreeMap<>();
    private final Map<List<String>, Deque<Long>> positions = new HashMap<>();
    private long bytes;
    private long lastPosition;

    /** Of the row that an update has just taken back; null: the last change was none. */
    private Long vacated;

    /** Whether a row was left out. */
    public boolean hasMore;

    /** Whether any change has arrived. */
    public boolean hadRows;

    /** The key has the indexes of its columns. Without one, a table can have equal rows. */
    public HeldRows(List<Integer> key, int mostRows, long mostBytes) {
        this.key = key;
        this.mostRows = mostRows;
        this.mostBytes = mostBytes;
    }

    public void take(RowKind kind, List<String> row) {
        List<String> id = key.isEmpty() ? row : key.stream().map(row::get).collect(Collectors.toList());
        Long position = kind == RowKind.UPDATE_AFTER ? vacated : null;
        vacated = null;
        hadRows = true;
        if (kind == RowKind.UPDATE_BEFORE) {
            vacated = remove(id);
        } else if (kind == RowKind.DELETE) {
            remove(id);
        } else {
            Long replaced = key.isEmpty() ? null : remove(id);
            add(id, row, replaced != null ? replaced : position);
        }
    }

    /** Whether the second half of an update is likely to come next. */
    public boolean isWithinAnUpdate() {
        return vacated != null;
    }

    public List<List<String>> rows() {
        return new ArrayList<>(rows.values());
    }

    private Long remove(List<String> id) {
        Deque<Long> equal = positions.get(id);
        if (equal == null) {
            return null;
        }
        Long position = equal.removeLast();
        if (equal.isEmpty()) {
            positions.remove(id);
        }
        bytes -= size(rows.remove(position));
        return position;
    }

    private void add(List<String> id, List<String> row, Long position) {
        if (rows.size() >= mostRows || bytes + size(row) > mostBytes) {
            hasMore = true;
            return;
        }
        long at = position != null ? position : ++lastPosition;
        rows.put(at, row);
        positions.computeIfAbsent(id, none -> new ArrayDeque<>(1)).add(at);
        bytes += size(row);
    }

    private static long size(List<String> row) {
        return row.stream()
                .mapToLong(text -> BYTES_OF_A_CELL + (text == null ? 0 : text.getBytes(UTF_8).length))
                .sum();
    }
}
