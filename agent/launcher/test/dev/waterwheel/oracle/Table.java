package dev.waterwheel.oracle;

import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** The table that a reader builds from what sinks have written. */
final class Table implements Serializable {
    /** By their names. Flink runs in this process. */
    static final Map<String, Table> ALL = new ConcurrentHashMap<>();

    private static final long serialVersionUID = 2;

    final Map<String, String> byKey = new TreeMap<>();

    /** How often it has each row without a key. */
    final Map<String, Integer> counts = new TreeMap<>();

    /** Rows that it was told to take back, and did not have. */
    final Set<String> unknown = new TreeSet<>();

    /** Flink has planned neither updates nor deletions for it. */
    boolean appended;

    static Table named(String name) {
        return ALL.computeIfAbsent(name, key -> new Table());
    }

    static HashMap<String, Table> copies(Map<String, Table> tables) {
        HashMap<String, Table> copies = new HashMap<>();
        tables.forEach((name, table) -> copies.put(name, table.copy()));
        return copies;
    }

    private synchronized Table copy() {
        Table copy = new Table();
        copy.byKey.putAll(byKey);
        copy.counts.putAll(counts);
        copy.unknown.addAll(unknown);
        copy.appended = appended;
        return copy;
    }

    /** Null deletes the row. */
    synchronized void upsert(String key, String row) {
        byKey.compute(key, (same, old) -> row);
    }

    synchronized void count(String row, boolean adds) {
        if (adds || counts.containsKey(row)) {
            counts.merge(row, adds ? 1 : -1, (old, change) -> old + change == 0 ? null : old + change);
        } else {
            unknown.add(row);
        }
    }

    int count(String row) {
        return counts.getOrDefault(row, 0);
    }
}
