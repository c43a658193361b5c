package dev.waterwheel.launcher;

import dev.waterwheel.launcher.tool.Answer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds the tables of each try in memory, until the agent stops asking for them. The SQL runner calls it by reflection: its classes
 * are loaded anew for each job. As a tool it answers with the tables, each as JSON. Argument: the id of the try.
 */
public final class TriedRows {
    private static final Duration WANTED_FOR = Duration.ofSeconds(30);
    private static final Map<String, TriedRows> TRIES = new HashMap<>();

    private final List<String> tables;
    private long askedAt = System.nanoTime();

    private TriedRows(List<String> tables) {
        this.tables = new ArrayList<>(tables);
    }

    public static void main(String[] args) throws Exception {
        Answer.give(Map.of("tables", ask(args[0])));
    }

    public static synchronized void open(String id, List<String> tables) {
        TRIES.put(id, new TriedRows(tables));
    }

    /** Replaces a table, unless it is empty. Returns whether the try is still wanted. */
    public static synchronized boolean put(String id, int number, String table) {
        TriedRows rows = wanted(id);
        if (rows != null && !table.isEmpty()) {
            rows.tables.set(number, table);
        }
        return rows != null;
    }

    private static synchronized List<String> ask(String id) {
        TriedRows rows = wanted(id);
        if (rows == null) {
            return List.of();
        }
        rows.askedAt = System.nanoTime();
        return List.copyOf(rows.tables);
    }

    private static TriedRows wanted(String id) {
        TRIES.values().removeIf(rows -> System.nanoTime() - rows.askedAt > WANTED_FOR.toNanos());
        return TRIES.get(id);
    }
}
