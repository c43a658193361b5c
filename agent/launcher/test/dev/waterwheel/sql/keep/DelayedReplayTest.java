package dev.waterwheel.sql.keep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.speed.Speed;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A batch that has both the insert and the deletion of a row writes neither, so the key of an earlier run would stay. */
@Tag("slow")
class DelayedReplayTest {
    private static final Map<String, String> DELAY = Map.of(
            "waterwheel.speed", "",
            "waterwheel.speed.also-known", "oracle",
            "waterwheel.speed.max-delay", "1000");
    private static final String TOTALS = "INSERT INTO by_key SELECT firm, SUM(cents) FROM stock GROUP BY firm";
    private static final String WITH_MAX = TOTALS.replace("SUM(cents)", "SUM(cents) + MAX(cents)");
    private static final String BATCHES =
            "SET 'table.exec.mini-batch.enabled' = 'true'; SET 'table.exec.mini-batch.size' = '9';"
                    + "SET 'table.exec.mini-batch.allow-latency' = '1 s';";
    private static final String FOLDED = "the deletion of rows that come and go within one mini-batch";

    private static Edit edit(String before, String after, Map<String, String> options) {
        Past topic = new Past(Past.Kind.LOG);
        topic.addPartition("stock-0", 0, 0, 9000, 100);
        Edit edit = new Edit(Edit.saved(before, options), after, options);
        edit.pasts = source -> topic;
        return edit;
    }

    private static Verdict replay(Edit edit) {
        return edit.verdict(new Consent(edit.verdict(Edit.NO_CONSENT).id, Consent.REPLAY, false))
                .taken();
    }

    /** Returns the plan that the first run of the replay saves. */
    private static Plan begin(Edit edit) {
        Verdict verdict = replay(edit);
        verdict.replay.begin();
        return edit.saved(verdict);
    }

    private static void assertSays(String wanted, String text) {
        assertTrue(text.contains(wanted), "want \"" + wanted + "\" in: " + text);
    }

    private static void assertRunsWith(String answer, Plan plan) {
        assertEquals(
                answer,
                plan.graph.getJobConfiguration().getString(Speed.ANSWERS, "").replaceFirst(".* ", ""));
        assertEquals(
                answer.equals(Speed.BATCHES),
                plan.graph.getStreamNodes().stream()
                        .anyMatch(node -> node.getOperatorName().startsWith("MiniBatchAssigner")));
    }

    @Test
    void aReplayOfChangesIsExactAndHasNoBatches() {
        Edit edit = edit(TOTALS, WITH_MAX, DELAY);
        String lines = edit.lines(Edit.NO_CONSENT);

        assertSays("a replay is exact", lines);
        assertSays("works without its maxDelay until you restart it", lines);
        assertRunsWith(Speed.BATCHES, edit.after);
        assertRunsWith(Speed.REPLAY, replay(edit).matching.after);
    }

    @Test
    void theBatchesReturnOnlyAfterTheReplayHasEnded() {
        Edit restart = new Edit(begin(edit(TOTALS, WITH_MAX, DELAY)), WITH_MAX, DELAY);
        assertRunsWith(Speed.REPLAY, restart.after);

        Plan saved = restart.saved(restart.verdict(Edit.NO_CONSENT));
        assertRunsWith(Speed.REPLAY, new Edit(saved, WITH_MAX, DELAY).after);

        saved.steps.get(0).replay.ranges.clear();
        Edit afterTheEnd = new Edit(saved, WITH_MAX, DELAY);
        assertRunsWith(Speed.BATCHES, afterTheEnd.after);
        assertEquals(
                List.of("ChangelogNormalize", "GroupAggregate", "source stock"),
                Edit.kept(afterTheEnd.verdict(Edit.NO_CONSENT)));
    }

    @Test
    void aReplayThatIsUnderWayGetsNoBatchesByAnEdit() {
        Plan replaying = begin(edit(TOTALS, WITH_MAX, Map.of()));
        Edit delayed = new Edit(replaying, WITH_MAX, DELAY);

        assertRunsWith(Speed.REPLAY, delayed.after);
        assertEquals("", delayed.refusal());
        String inOnePhase = BATCHES + "SET 'table.optimizer.agg-phase-strategy' = 'ONE_PHASE';";
        assertSays("cannot take all state", new Edit(replaying, inOnePhase + WITH_MAX).refusal());
    }

    @Test
    void aReplayInBatchesIsNotCalledExact() {
        assertSays(FOLDED, edit(BATCHES + TOTALS, BATCHES + WITH_MAX, Map.of()).lines(Edit.NO_CONSENT));

        Edit endless = edit(TOTALS, WITH_MAX, DELAY);
        endless.pasts = source -> new Past(Past.Kind.NEW);
        assertSays(FOLDED, endless.lines(Edit.NO_CONSENT));
        assertTrue(replay(endless).refuses());
    }

    @Test
    void aReplayOfAppendedRowsKeepsItsBatches() {
        String appended = WITH_MAX.replace("stock", "orders");
        Edit edit = edit(TOTALS.replace("stock", "orders"), appended, DELAY);

        assertSays("a replay is exact", edit.lines(Edit.NO_CONSENT));
        assertRunsWith(Speed.BATCHES, replay(edit).matching.after);
        Plan withoutDelay = begin(edit(TOTALS.replace("stock", "orders"), appended, Map.of()));
        assertRunsWith(Speed.BATCHES, new Edit(withoutDelay, appended, DELAY).after);
    }

    @Test
    void batchesChangeWhichRowOfAKeyIsTheLast() {
        String finer = "INSERT INTO by_key SELECT firm, %s(cents) FROM orders GROUP BY firm, status";
        String before = String.format(finer, "SUM");
        String after = String.format(finer, "MAX");

        assertSays("a replay is exact", edit(before, after, Map.of()).lines(Edit.NO_CONSENT));
        assertSays("a mini-batch mixes the rows", edit(before, after, DELAY).lines(Edit.NO_CONSENT));
    }

    @Test
    void aDelayComesAndGoesWithoutADifference() {
        for (Edit edit :
                List.of(new Edit(Edit.saved(TOTALS), TOTALS, DELAY), new Edit(Edit.saved(TOTALS, DELAY), TOTALS))) {
            Verdict verdict = edit.verdict(Edit.NO_CONSENT);
            assertFalse(verdict.refuses());
            assertEquals(Map.of(), verdict.written.leftKeys);
            assertSays("keeps its state, as if the new SQL had always run", edit.lines(Edit.NO_CONSENT));
        }
    }
}
