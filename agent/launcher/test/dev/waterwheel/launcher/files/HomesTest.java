package dev.waterwheel.launcher.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HomesTest {
    private static Map<String, Integer> slots(int each, String... taskManagers) {
        Map<String, Integer> slots = new LinkedHashMap<>();
        List.of(taskManagers).forEach(id -> slots.put(id, each));
        return slots;
    }

    private static Layout counting(int parallelism) {
        Layout layout = new Layout();
        layout.add("source", "source", "default", 1);
        layout.add("count", "count", "default", parallelism);
        return layout;
    }

    private static List<String> homesOf(Homes homes, String vertex, int tasks) {
        return IntStream.range(0, tasks).mapToObj(i -> homes.of(vertex, i)).collect(Collectors.toList());
    }

    @Test
    void aNewRunFillsItsTaskManagersInFlinksOrderAndLeavesTheSpareOne() {
        Homes homes = new Homes(counting(3), slots(2, "b", "a", "spare"), Map.of());
        assertEquals(List.of("b", "b", "a"), homesOf(homes, "count", 3));
        assertEquals("b", homes.of("source", 0));
    }

    @Test
    void inARescaleEachTaskManagerKeepsAPartOfItsKeyGroups() {
        Map<String, List<String>> present = Map.of("source", List.of("y"), "count", List.of("y", "x"));
        Homes homes = new Homes(counting(4), slots(1, "new1", "x", "y", "new2"), present);
        assertEquals(List.of("y", "new1", "x", "new2"), homesOf(homes, "count", 4));
    }

    @Test
    void slotSharingGroupsGetSlotsOfTheirOwnWhileAnyAreLeft() {
        Layout layout = counting(2);
        layout.add("join", "join", "large", 2);
        Homes homes = new Homes(layout, slots(1, "a", "b", "c"), Map.of());
        assertEquals(List.of("a", "b"), homesOf(homes, "count", 2));
        assertEquals(Arrays.asList("c", null), homesOf(homes, "join", 2));
        assertEquals(4, homes.slots());
    }
}
