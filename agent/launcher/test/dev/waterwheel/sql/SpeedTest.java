package dev.waterwheel.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.internals.Fields;
import dev.waterwheel.oracle.TableFacts;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import dev.waterwheel.sql.plan.Uids;
import dev.waterwheel.sql.planning.KeptPlanTest;
import dev.waterwheel.sql.planning.Layout;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.speed.NeverEqual;
import dev.waterwheel.sql.speed.Speed;
import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.checkpoint.FullyFinishedOperatorState;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.StateObjectCollection;
import org.apache.flink.runtime.checkpoint.channel.InputChannelInfo;
import org.apache.flink.runtime.state.InputChannelStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SpeedTest {
    private static final String TOTALS = "INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm;";
    private static final String COPY = "INSERT INTO dropped SELECT firm, cents FROM orders;";
    private static final String OF_CHANGES = TOTALS.replace("orders", "changes");
    private static final String INTO_AHEAD =
            "CREATE TABLE ahead (k STRING, v BIGINT, PRIMARY KEY (k) NOT ENFORCED) WITH ('connector' = 'oracle', "
                    + TableFacts.AHEAD + "); INSERT INTO ahead SELECT ";
    private static final String DELAY = "waterwheel.speed.max-delay";

    private final Configuration config = Configuration.fromMap(Map.of(
            "parallelism.default",
            "1",
            "table.exec.sink.require-on-conflict",
            "false",
            "waterwheel.speed",
            "",
            "waterwheel.speed.also-known",
            "oracle",
            "waterwheel.speed.held-rows",
            "100"));

    private Session session(String script) {
        return new Session(config, Edit.statements(script), CatalogChanges.dryRun(Set.of()));
    }

    private String answers(String script) {
        return session(script)
                .job()
                .graph
                .getJobConfiguration()
                .getString(Speed.ANSWERS, "")
                .trim();
    }

    private String answerOnBatches(String script) {
        config.setString(DELAY, "1000");
        return answers(script).replaceFirst(".* ", "");
    }

    private boolean reuses(String script) {
        return session(script).job().graph.getExecutionConfig().isObjectReuseEnabled();
    }

    @Test
    void aPlanOfKnownPartsPassesRowsWithoutACopy() {
        assertEquals("object-reuse", answers(TOTALS + COPY));
        assertTrue(reuses(TOTALS + COPY));
    }

    @Test
    void foreignCodeGetsCopies() {
        String function = "CREATE FUNCTION twice AS '" + KeptPlanTest.Twice.class.getName() + "';";
        assertEquals("no-object-reuse:code", answers(function + COPY));
        assertFalse(reuses(function + COPY));
        assertEquals(
                "no-object-reuse:operator",
                answers("INSERT INTO dropped SELECT firm, n FROM orders MATCH_RECOGNIZE (PARTITION BY firm ORDER BY ts"
                        + " MEASURES A.id AS n PATTERN (A) DEFINE A AS A.cents > 0)"));
        config.removeKey("waterwheel.speed.also-known");
        assertEquals("no-object-reuse:connector", answers(COPY));
        assertFalse(reuses(COPY));
    }

    @Test
    void whatTheUserSetsWins() {
        assertFalse(reuses("SET 'pipeline.object-reuse' = 'false';" + COPY));
        assertEquals("no-mini-batch:given", answerOnBatches("SET 'table.exec.mini-batch.enabled' = 'false';" + TOTALS));
        config.setString("pipeline.object-reuse", "false");
        assertFalse(reuses(COPY));
    }

    @Test
    void noRuleAppliesWithoutTheAgentsOption() {
        config.removeKey("waterwheel.speed");
        assertEquals("", answerOnBatches(TOTALS));
        assertFalse(reuses(TOTALS));
    }

    @Test
    void totalsWorkInBatchesOnlyWhereNothingElseChanges() {
        String lastOfEach = "(SELECT *, ROW_NUMBER() OVER (PARTITION BY id ORDER BY p DESC) AS n FROM orders)";
        String totalsOf = "INSERT INTO printed SELECT firm, SUM(cents) FROM %s GROUP BY firm";
        Map<String, String> expected = Map.of(
                TOTALS + COPY,
                "mini-batch",
                String.format(totalsOf, "stock"),
                "mini-batch",
                String.format(totalsOf, lastOfEach + " WHERE n = 1"),
                "mini-batch",
                String.format(totalsOf, "(SELECT o.firm, r.cents FROM orders o JOIN refunds r ON o.id = r.id)"),
                "mini-batch",
                COPY,
                "no-mini-batch:no-totals",
                TOTALS
                        + "INSERT INTO dropped SELECT firm, COUNT(*) FROM orders GROUP BY firm, TUMBLE(ts, INTERVAL '1' HOUR)",
                "no-mini-batch:time",
                String.format(totalsOf, "orders WHERE ts > CURRENT_WATERMARK(ts)"),
                "no-mini-batch:time",
                String.format(totalsOf, lastOfEach.replace(" DESC", "") + " WHERE n = 1"),
                "no-mini-batch:state",
                "SET 'table.exec.state.ttl' = '1 d';" + String.format(totalsOf, "stock"),
                "no-mini-batch:state",
                "INSERT INTO printed SELECT firm, CHAR_LENGTH(LISTAGG(status)) FROM orders GROUP BY firm",
                "no-mini-batch:state");
        expected.forEach((script, answer) -> assertEquals(answer, answerOnBatches(script), script));
        String newestOfEach = lastOfEach.replace("BY p", "BY ts") + " WHERE n = 1";
        assertEquals("no-mini-batch:time", answerOnBatches(String.format(totalsOf, newestOfEach)));
    }

    private void assertAnswers(String answer, String... scripts) {
        for (String script : scripts) {
            assertEquals(answer, answerOnBatches(script), script);
        }
    }

    @Test
    void batchesGetNoRowThatIsTakenBackWithoutHavingBeenAdded() {
        String totalsOf = "INSERT INTO printed SELECT firm, SUM(cents) FROM %s GROUP BY firm;";
        String totals = "(SELECT firm, SUM(cents) AS cents FROM orders GROUP BY firm)";
        String largest = "(SELECT *, ROW_NUMBER() OVER (PARTITION BY status ORDER BY cents) AS n FROM %s) WHERE n < 3";
        String byKey = "SET 'table.exec.source.cdc-events-duplicate' = 'true'; CREATE TABLE changes (firm STRING, id"
                + " BIGINT, cents BIGINT, PRIMARY KEY (id) NOT ENFORCED) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG');";
        assertAnswers(
                Speed.MIDWAY,
                OF_CHANGES,
                String.format(totalsOf, "(SELECT o.firm, c.cents FROM orders o JOIN changes c ON o.id = c.id)"),
                String.format(totalsOf, String.format(largest, "changes")),
                String.format(totalsOf, "(SELECT firm, cents FROM stock UNION ALL SELECT firm, cents FROM changes)"),
                "INSERT INTO printed SELECT t.firm, c.id FROM " + totals + " t LEFT JOIN changes c ON t.firm = c.firm");
        assertAnswers(
                Speed.BATCHES,
                byKey + OF_CHANGES,
                String.format(totalsOf, String.format(largest, "stock")),
                TOTALS + "INSERT INTO dropped SELECT c.firm, o.cents FROM orders o JOIN changes c ON o.id = c.id");
        assertAnswers(
                Speed.OTHER_STATE,
                String.format(totalsOf, "stock WHERE id < UNIX_TIMESTAMP()"),
                String.format(
                        totalsOf,
                        "(SELECT /*+ STATE_TTL('o' = '1d') */ o.firm, s.cents FROM orders o JOIN stock s ON o.id = s.id)"),
                "CREATE TABLE shops (id BIGINT, firm STRING) WITH ('connector' = 'oracle', 'lookup.cache' = 'NONE');"
                        + String.format(
                                totalsOf,
                                "(SELECT s.firm, cents FROM (SELECT id, cents, PROCTIME() AS p FROM stock) o"
                                        + " JOIN shops FOR SYSTEM_TIME AS OF o.p s ON o.id = s.id)"));
    }

    @Test
    void batchesMissNoDeletionAfterAFailure() {
        String totalsOf = INTO_AHEAD + "firm, SUM(cents) FROM %s GROUP BY firm";
        assertAnswers(
                Speed.DELETIONS,
                String.format(totalsOf, "stock"),
                String.format(totalsOf, "orders") + " HAVING SUM(cents) < 9",
                INTO_AHEAD + "CAST(n AS STRING), v FROM (SELECT v, ROW_NUMBER() OVER (ORDER BY v) AS n"
                        + " FROM (SELECT SUM(cents) AS v FROM orders GROUP BY firm)) WHERE n < 3",
                TOTALS + INTO_AHEAD + "CAST(id AS STRING), cents FROM stock WHERE cents > 9");
        assertAnswers(
                Speed.BATCHES,
                String.format(totalsOf, "orders"),
                String.format(totalsOf, "orders") + " HAVING COUNT(*) > 3",
                String.format(totalsOf, "stock").replace("at-least-once", "exactly-once"),
                TOTALS + INTO_AHEAD + "firm, cents FROM changes");
    }

    private long countRewriters(String script) {
        assertEquals(Speed.BATCHES, answerOnBatches(script));
        return session(script).job().graph.getStreamNodes().stream()
                .filter(node -> !Fields.find(node.getOperatorFactory(), NeverEqual.class::isInstance)
                        .isEmpty())
                .count();
    }

    @Test
    void aValueThatCanReturnIsWrittenAgainIfAFailedRunMayHaveChangedIt() {
        String sums = INTO_AHEAD + "firm, SUM(cents) FROM orders GROUP BY firm";
        String last = "(SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY p DESC) AS n FROM orders) WHERE n = 1";
        assertEquals(1, countRewriters(sums));
        assertEquals(1, countRewriters(sums.replace("SUM", "LAST_VALUE")));
        assertEquals(1, countRewriters(TOTALS + INTO_AHEAD + "firm, cents FROM " + last));
        assertEquals(0, countRewriters(sums.replace("SUM", "MAX")));
        assertEquals(0, countRewriters(sums.replace("at-least-once", "exactly-once")));
    }

    /** Plans a job with a delay, which continues from a snapshot of a run without one. */
    private String answerAfter(UnaryOperator<OperatorState> change) {
        return answerAfter(Edit.saved(TOTALS), TOTALS, change);
    }

    private String answerAfter(Plan before, String script, UnaryOperator<OperatorState> change) {
        Snapshot snapshot = Snapshot.expectedOf(before);
        snapshot.operators.compute(before.operators.get(0).id, (id, state) -> change.apply(state));
        config.setString(DELAY, "1000");
        Session session = session(script);
        Plan plan = session.plan(before, Layout.following(before, snapshot, session));
        assertEquals(List.of(), new Matching(before, plan, snapshot).losses);
        return plan.graph.getJobConfiguration().getString(Speed.ANSWERS, "").replaceFirst(".* ", "");
    }

    @Test
    void noOperatorJoinsASourceThatHasFinished() {
        assertEquals("mini-batch", answerAfter(state -> state));
        assertEquals("no-mini-batch:finished", answerAfter(SpeedTest::finish));
    }

    /** Flink 2 takes a name and a uid first. */
    private static OperatorState finish(OperatorState state) {
        Constructor<?> finished = FullyFinishedOperatorState.class.getConstructors()[0];
        Object[] arguments = {null, null, state.getOperatorID(), 1, 128};
        try {
            return (OperatorState) finished.newInstance(
                    Arrays.copyOfRange(arguments, arguments.length - finished.getParameterCount(), arguments.length));
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static OperatorState addRowsInFlight(OperatorState state) {
        InputChannelStateHandle rows = new InputChannelStateHandle(
                new InputChannelInfo(0, 0), new ByteStreamStateHandle("rows", new byte[1]), List.of(0L));
        OperatorSubtaskState task = OperatorSubtaskState.builder()
                .setInputChannelState(new StateObjectCollection<>(List.of(rows)))
                .build();
        state.putState(0, task);
        return state;
    }

    @Test
    void rowsInFlightKeepTheOperatorsThatWroteThem() {
        assertEquals("no-mini-batch:in-flight", answerAfter(SpeedTest::addRowsInFlight));
    }

    @Test
    void batchesOfAnEarlierReleaseEndAtASnapshotWithoutRowsInFlight() {
        config.setString(DELAY, "1000");
        Plan released = session(OF_CHANGES).plan(new Plan(), new Layout(List.of(0), Speed.INHERITED_BATCHES));
        Uids.generate(released.operators, Set.of());

        assertTrue(released.usesDelay());
        assertEquals(Speed.INHERITED_BATCHES, answerAfter(released, OF_CHANGES, SpeedTest::addRowsInFlight));
        assertEquals(Speed.MIDWAY, answerAfter(released, OF_CHANGES, state -> state));
    }

    @Test
    void aDelayShowsInTheTreeAndChangesNoState() {
        Plan without = session(TOTALS + COPY).plan(new Plan());
        config.setString(DELAY, "1000");
        Plan with = session(TOTALS + COPY).plan(without);

        assertEquals(
                2, with.operators.stream().filter(operator -> operator.batching).count());
        assertFalse(without.tree.worksInBatches());
        assertTrue(with.tree.worksInBatches());
        assertEquals(holdersOf(without), holdersOf(with));
        assertEquals(without.fingerprint, with.fingerprint);
        assertEquals(without.resolved, with.resolved);
    }

    private static List<String> holdersOf(Plan plan) {
        return plan.operators.stream()
                .filter(operator -> operator.step >= 0)
                .map(operator -> operator.role + operator.meaning + operator.exact + operator.feeds)
                .sorted()
                .collect(Collectors.toList());
    }
}
