package dev.waterwheel.launcher.input;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.BitSet;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordsTest {
    @Test
    void itsTextJoinsTheOffsetsOfEachPartition() {
        Records records = Records.parse("eu/pay:0:12,pay:1:7,pay:0:20-29+10+30+11");
        assertEquals("eu/pay:0:10-12+20-30,eu/pay:1:7", records.toText("eu/"));
        assertEquals(15, records.count());
        assertEquals(
                "pay:0:25-30,pay:1:7", records.aheadOf(Map.of("pay:0", 25L)).toString());
    }

    @Test
    void aCutDropsTheOldestAndCountsThem() {
        Records records = Records.parse("pay:0:1-3+5+7,pay:1:0");
        assertEquals(4, records.cutTo(2));
        assertEquals("pay:0:7,pay:1:0", records.toString());
    }

    @Test
    void itIsTheSameSetAsOneWithABitForEachOffset() {
        Random random = new Random(1);
        Records records = new Records();
        BitSet bits = new BitSet();
        for (int step = 0; step < 3000; step++) {
            int from = random.nextInt(100);
            int until = from + random.nextInt(8);
            boolean adds = random.nextBoolean();
            bits.set(from, until, adds);
            if (adds) {
                records.addRange("t:0", from, until);
            } else {
                records.removeRange("t:0", from, until);
            }
            Records read = Records.parse(records.toString());
            assertEquals(records.toString(), read.toString());
            assertEquals(bits.cardinality(), read.count());
            for (int offset = 0; offset < 110; offset++) {
                assertEquals(bits.get(offset), read.contains("t", 0, offset));
            }
        }
    }
}
