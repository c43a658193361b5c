package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.input.Move;
import dev.waterwheel.launcher.input.Records;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SeekPlanTest {
    private static List<SeekPlan.Partition> orders() {
        SeekPlan.Partition aged = new SeekPlan.Partition("orders", 0, 70);
        aged.first = 40;
        aged.end = 100;
        aged.oldestTime = 5000;
        aged.atTime = 60;
        SeekPlan.Partition unread = new SeekPlan.Partition("orders", 1, -2);
        unread.end = 5;
        return List.of(aged, unread);
    }

    private static String refusalOf(String to) {
        return assertThrows(SeekRefused.class, () -> new SeekPlan(to, orders(), List.of()))
                .getMessage();
    }

    @Test
    void eachPartitionSaysWhatHappensToItsRecords() throws SeekRefused {
        assertEquals(
                List.of(
                        "5 records skipped, 10 records counted again",
                        "topic orders, partition 0: from offset 70 to 60, 10 records counted again",
                        "topic orders, partition 1: from offset 0 to 5, 5 records skipped"),
                new SeekPlan("6000", orders(), List.of()).lines);
        assertEquals(Map.of("orders-0", 40L, "orders-1", 0L), new SeekPlan("oldest", orders(), List.of()).targets);
        assertEquals(Map.of("orders-0", 100L, "orders-1", 5L), new SeekPlan("newest", orders(), List.of()).targets);
        assertEquals(Map.of("orders-0", 100L), new SeekPlan("0:100", orders(), List.of()).targets);
    }

    @Test
    void aPositionThatKafkaDoesNotHaveIsRefusedWithTheRange() {
        assertEquals(
                "topic orders, partition 0 has no offset 39. It has the offsets 40 to 99", refusalOf("orders:0:39"));
        assertTrue(refusalOf("0:101").endsWith("It has the offsets 40 to 99"));
        assertTrue(refusalOf("4000").contains("the offsets 40 to 99, from 1970-01-01T00:00:05Z on"));
        assertTrue(refusalOf("2:0").endsWith("These are orders-0, orders-1"));
    }

    @Test
    void aShownOffsetTakesNoPartitionBackThatHasReadOn() throws SeekRefused {
        assertEquals(Map.of("orders-0", 70L, "orders-1", 3L), new SeekPlan("0:65+,1:3+", orders(), List.of()).targets);
        List<Move> ofOtherReader = List.of(new Move("orders:0", 0, 90, 90));
        assertEquals(Map.of("orders-0", 90L, "orders-1", 5L), new SeekPlan("newest", orders(), ofOtherReader).targets);
    }

    @Test
    void aSkipSaysWhichRecordsTheJobHasAlreadyRead() throws SeekRefused {
        List<SeekPlan.Partition> first = orders().subList(0, 1);
        assertEquals(
                List.of(
                        "topic orders, partition 0: 3 records at the offsets 70, 80-81 are skipped, and all others count",
                        "topic orders, partition 0: the job has already read the record at offset 69. Its state stays as it is,"
                                + " and only a replay or a seek back skips that"),
                SeekPlan.describeSkips(Records.parse("orders:0:69-70+80-81"), first));
        for (String place : List.of("orders:0:39-70", "orders:0:70+100")) {
            assertThrows(SeekRefused.class, () -> SeekPlan.describeSkips(Records.parse(place), first));
        }
    }
}
