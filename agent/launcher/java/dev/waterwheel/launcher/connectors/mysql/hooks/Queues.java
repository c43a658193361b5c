package dev.waterwheel.launcher.connectors.mysql.hooks;

import dev.waterwheel.launcher.connectors.cdc.hooks.Engine;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Lets a source end under a backlog. It waits for the thread of its connection, which waits for room in a queue that is no longer read.
 * Such a queue gets room for the rest of the event.
 */
public final class Queues {
    private static final Set<Object> ABANDONED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Queues() {}

    public static void abandon(Object queue) {
        ABANDONED.add(queue);
    }

    public static int countRecords(int records, int room, Object queue) {
        boolean waitsInVain = records >= room && (Engine.isCurrentStopped() || ABANDONED.contains(queue));
        return waitsInVain ? 0 : records;
    }
}
