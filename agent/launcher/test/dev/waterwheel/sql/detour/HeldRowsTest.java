package dev.waterwheel.sql.detour;

import static org.apache.flink.types.RowKind.DELETE;
import static org.apache.flink.types.RowKind.INSERT;
import static org.apache.flink.types.RowKind.UPDATE_AFTER;
import static org.apache.flink.types.RowKind.UPDATE_BEFORE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class HeldRowsTest {
    @Test
    void anUpdatedRowKeepsItsPosition() {
        for (List<Integer> key : List.of(List.<Integer>of(), List.of(0))) {
            HeldRows held = new HeldRows(key, 2, 1000);
            held.take(INSERT, List.of("tea", "1"));
            held.take(INSERT, List.of("mill", "1"));
            if (key.isEmpty()) {
                held.take(UPDATE_BEFORE, List.of("tea", "1"));
            }
            held.take(UPDATE_AFTER, List.of("tea", "2"));
            assertEquals("[[tea, 2], [mill, 1]]", held.rows().toString());
        }
    }

    @Test
    void aFullTableHoldsOnlyRowsOfTheWholeOne() {
        Random random = new Random(1);
        HeldRows held = new HeldRows(List.of(), 5, 1000);
        List<List<String>> whole = new ArrayList<>();
        for (int i = 0; i < 2000; i++) {
            if (whole.isEmpty() || random.nextInt(100) < 52) {
                whole.add(List.of(Integer.toString(random.nextInt(8))));
                held.take(INSERT, whole.get(whole.size() - 1));
            } else {
                held.take(DELETE, whole.remove(random.nextInt(whole.size())));
            }
            List<List<String>> rest = new ArrayList<>(whole);
            assertTrue(held.rows().size() <= 5 && held.rows().stream().allMatch(rest::remove), "after change " + i);
        }
        assertTrue(held.hasMore);
    }
}
