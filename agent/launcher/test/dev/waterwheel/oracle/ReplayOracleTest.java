package dev.waterwheel.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Draws the past of sources. Without a broker these are files. docs/testing.md explains the system properties. */
@Tag("slow")
class ReplayOracleTest {
    private static final int CASES = Integer.getInteger("oracle.cases", 10);
    private static final long SEED = Long.getLong("oracle.seed", 1);
    private static final String BROKER = System.getProperty("oracle.kafka");
    private static final int BATCH = 25;

    /** It has a delay, and no failure. */
    private static final int DELAYED_BATCH = 8;

    private final List<ReplayCase> all = new ArrayList<>();

    @TempDir
    Path directory;

    @Test
    void exactTablesAreRightAndOtherStatementsStayRight() throws Exception {
        assertRight(Integer.getInteger("oracle.batch", 0), CASES);
    }

    @Test
    void aDelayChangesNoTable() throws Exception {
        assertRight(DELAYED_BATCH, 6);
    }

    private void assertRight(int firstBatch, int wanted) throws Exception {
        Map<String, Long> outcomes = new TreeMap<>();
        try (Flink flink = new Flink()) {
            for (int number = firstBatch; all.size() < wanted; number++) {
                for (ReplayCase one : runBatch(flink, number, Math.min(BATCH, wanted - all.size()))) {
                    all.add(one);
                    outcomes.merge(one.outcome, 1L, Long::sum);
                    outcomes.merge("midway", one.source.story.contains(SalesLog.MIDWAY) ? 1L : 0, Long::sum);
                    outcomes.merge("with_skips", one.source.skipped.isEmpty() ? 0L : 1, Long::sum);
                    outcomes.merge("changing", one.source.onlyAppends() ? 0L : 1, Long::sum);
                    outcomes.merge("others", one.edited ? one.others.size() : 0L, Long::sum);
                    outcomes.merge(
                            "others_that_need_consent", one.verdict.says("other", "replay loses") ? 1L : 0, Long::sum);
                    outcomes.merge("wrong", one.faults.isEmpty() ? 0L : 1, Long::sum);
                    if (!one.faults.isEmpty() || Boolean.getBoolean("oracle.verbose")) {
                        System.out.println((one.faults.isEmpty() ? one.outcome : "WRONG") + ": " + one);
                    }
                }
                System.out.println("seed " + SEED + ", batch " + number + ": cases=" + all.size() + " " + outcomes);
            }
        }
        assertEquals(0, outcomes.get("wrong"));
        assertTrue(outcomes.getOrDefault("exact", 0L) >= wanted / 5, "a proof that refuses all is never wrong");
    }

    private List<ReplayCase> runBatch(Flink flink, int number, int size) throws Exception {
        Chance chance = new Chance(SEED * 1_000_003 + number);
        Path root = directory.resolve("batch" + number);
        boolean onRequest = number % 4 == 1;
        boolean hasDelay = number % 3 == 2;
        boolean fails = number % 6 == 5;
        List<ReplayCase> cases = new ArrayList<>();
        try (SalesTopic.Broker broker = BROKER == null ? null : new SalesTopic.Broker(BROKER)) {
            for (int drawn = 0; cases.size() < size; drawn++) {
                String name = "b" + number + "c" + drawn;
                SalesLog source = broker == null || chance.oneIn(3)
                        ? new SalesFiles(name, chance, root)
                        : new SalesTopic(name, chance, broker);
                ReplayCase one = new ReplayCase(name, source, onRequest, chance);
                if (fails) {
                    one.expectAFailure();
                }
                if (!hasDelay || one.worksInBatches()) {
                    cases.add(one);
                }
            }
            ReplayBatch batch = new ReplayBatch(flink, root, cases, onRequest, number % 5 == 2 ? 2 : 1);
            batch.settings = hasDelay ? Settings.DELAY : Settings.NONE;
            batch.replay();
            if (fails) {
                batch.fail();
            } else if (number % 5 == 0 || hasDelay) { // after a replay of changes, the batches return only then
                batch.restart();
            }
        }
        return cases;
    }
}
