package dev.waterwheel.launcher.files;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which TaskManager is to run each task, and so fetches its files. Tasks of one group with the same index share a slot. */
final class Homes {
    /** For each slot sharing group, by the index of the task. Null: no slot is left for it. */
    private final Map<String, List<String>> ofGroups = new HashMap<>();

    private final Map<String, String> groupsOfVertices = new HashMap<>();

    /**
     * A task stays with the TaskManager that has most of its key groups now. The others fill the slots in order.
     *
     * @param slots of each TaskManager, in the order in which Flink gives them to a job
     * @param present the TaskManager of each task that runs, by the id of its vertex
     */
    Homes(Layout layout, Map<String, Integer> slots, Map<String, List<String>> present) {
        Map<String, List<String>> before = new HashMap<>();
        for (Layout.Operator operator : layout.operators) {
            groupsOfVertices.put(operator.id, operator.group);
            before.merge(
                    operator.group,
                    present.getOrDefault(operator.id, List.of()),
                    (a, b) -> a.size() < b.size() ? b : a);
        }
        Map<String, Integer> free = new LinkedHashMap<>(slots);
        layout.slotsOfGroups().forEach((group, width) -> {
            List<String> homes = new ArrayList<>(Collections.nCopies(width, null));
            List<String> had = before.get(group);
            for (int task = 0; task < width && !had.isEmpty(); task++) {
                homes.set(task, take(free, had.get((2 * task + 1) * had.size() / (2 * width))));
            }
            ofGroups.put(group, homes);
        });
        for (String group : layout.slotsOfGroups().keySet()) {
            ofGroups.get(group).replaceAll(home -> home != null ? home : takeFirst(free));
        }
    }

    private static String take(Map<String, Integer> free, String taskManager) {
        if (free.getOrDefault(taskManager, 0) < 1) {
            return null;
        }
        free.compute(taskManager, (id, left) -> left > 1 ? left - 1 : null);
        return taskManager;
    }

    private static String takeFirst(Map<String, Integer> free) {
        return free.isEmpty() ? null : take(free, free.keySet().iterator().next());
    }

    /** Null: it has none. */
    String of(String vertex, int task) {
        List<String> homes = ofGroups.get(groupsOfVertices.get(vertex));
        return homes == null || task >= homes.size() ? null : homes.get(task);
    }

    int slots() {
        return ofGroups.values().stream().mapToInt(List::size).sum();
    }
}
