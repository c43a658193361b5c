package dev.waterwheel.sql.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.keep.Consent;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class MatchingTest {
    private static List<String> losses(String script) {
        return new Edit(script)
                .matching().losses.stream().map(loss -> loss.what).distinct().collect(Collectors.toList());
    }

    @Test
    void stateFollowsItsStatementWhenTwoOfTheSameShapeChangePlaces() {
        String large = "INSERT INTO printed SELECT firm, COUNT(*) FROM orders WHERE cents > 9 GROUP BY firm;";
        String small = "INSERT INTO dropped SELECT firm, COUNT(*) FROM orders WHERE cents < 9 GROUP BY firm;";
        Matching matching = new Edit("{" + large + small + "|" + small + large + "}").matching();

        assertEquals(List.of(), matching.losses);
        assertEquals(matching.after.operators.size(), matching.predecessors.size());
        matching.predecessors.forEach((now, old) -> assertEquals(old.feeds, now.feeds, now.label));
    }

    @Test
    void aliasesAndTheNameOfATableAreNoPartOfTheMeaning() {
        assertEquals(
                List.of(),
                losses("CREATE TABLE {sales|sold} (firm STRING, cents BIGINT) WITH ('connector' = 'datagen');"
                        + "INSERT INTO printed SELECT firm, SUM(cents) {|AS total} FROM {sales|sold s} GROUP BY firm"));
    }

    @Test
    void otherKeysOrContentsLoseTheState() {
        List<String> changed = List.of("the saved state of the aggregation does not fit the new query");

        assertEquals(
                changed,
                losses("INSERT INTO printed SELECT {firm|status}, SUM(cents) FROM orders GROUP BY {firm|status}"));
        assertEquals(changed, losses("INSERT INTO printed SELECT firm, SUM({cents|id}) FROM orders GROUP BY firm"));
        assertEquals(changed, losses("INSERT INTO printed SELECT firm, SUM(cents / {2|3}) FROM orders GROUP BY firm"));
    }

    @Test
    void aRemovedStatementLosesItsState() {
        assertEquals(
                List.of("the statement is removed, so nothing takes the state of the aggregation"),
                losses(
                        "INSERT INTO printed SELECT firm, cents FROM orders {; INSERT INTO dropped SELECT firm, SUM(cents) FROM orders GROUP BY firm|}"));
    }

    @Test
    void anotherPathLosesOnlyThePosition() {
        assertEquals(
                List.of("source files gets another topic, path or table"),
                losses(
                        "CREATE TABLE files (firm STRING) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '/{old|new}');"
                                + "INSERT INTO printed SELECT firm, COUNT(*) FROM files GROUP BY firm"));
    }

    @Test
    void aKeptOperatorHasItsOldIdAndANewOneHasNoneOfTheSnapshot() {
        Edit edit = new Edit("INSERT INTO printed SELECT firm, SUM({cents|id}) FROM orders GROUP BY firm");
        Plan next = edit.saved(edit.verdict(new Consent("", "", true)));

        assertEquals(idOf(edit.before, "source orders"), idOf(next, "source orders"));
        assertNotEquals(idOf(edit.before, "GroupAggregate"), idOf(next, "GroupAggregate"));
        Set<String> ids = next.operators.stream().map(operator -> operator.id).collect(Collectors.toSet());
        assertEquals(next.operators.size(), ids.size());
    }

    @Test
    void anotherFlinkTakesOnlyStateWithTheSameColumns() {
        Edit edit = new Edit("INSERT INTO printed SELECT o.firm, r.cents FROM orders o JOIN refunds r ON o.id = r.id");
        edit.before.flinkVersion = "1.0.0";
        Plan.Operator join = edit.before.operators.stream()
                .filter(operator -> operator.label.equals("Join"))
                .findFirst()
                .orElseThrow();
        join.meaning = "in other words";
        assertEquals("", edit.refusal());

        edit.before.steps.get(join.step).fields.set(0, "status");
        assertTrue(edit.refusal().contains("the saved state of the join does not fit"), edit.refusal());
    }

    private static String idOf(Plan plan, String label) {
        return plan.operators.stream()
                .filter(operator -> operator.label.equals(label))
                .findFirst()
                .orElseThrow()
                .id;
    }
}
