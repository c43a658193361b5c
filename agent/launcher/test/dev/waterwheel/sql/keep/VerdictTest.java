package dev.waterwheel.sql.keep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.plan.Plan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class VerdictTest {
    private static final String OTHER = "; INSERT INTO dropped SELECT firm, MAX(cents) FROM orders GROUP BY firm";
    private static final Consent ALLOW_LOSS = new Consent("", "", true);

    private static String backlog(String filter) {
        return "INSERT INTO printed SELECT firm, SUM(cents) FROM changes WHERE " + filter + " GROUP BY firm" + OTHER;
    }

    private static Verdict choose(Edit edit, String way) {
        return edit.verdict(new Consent(edit.verdict(Edit.NO_CONSENT).id, way, false));
    }

    @Test
    void totalsOfChangingRowsStartEmptyTogetherWithTheirSource() {
        Verdict verdict = choose(new Edit(backlog("cents > {1|2}")), Consent.EMPTY);

        assertFalse(verdict.refuses());
        assertEquals(List.of("GroupAggregate", "source orders"), Edit.kept(verdict));
    }

    @Test
    void theOwnerCanKeepAllState() {
        Verdict verdict = choose(new Edit(backlog("cents > {1|2}")), Consent.KEEP);

        assertFalse(verdict.refuses());
        assertEquals(
                List.of("GroupAggregate", "GroupAggregate", "source changes", "source orders"), Edit.kept(verdict));
    }

    @Test
    void stateOfAnotherMeaningCanBeKeptOnlyInTheSameShape() {
        assertEquals(
                List.of("GroupAggregate", "source orders"),
                Edit.kept(choose(
                        new Edit("INSERT INTO printed SELECT firm, SUM({cents|id}) FROM orders GROUP BY firm"),
                        Consent.KEEP)));
        assertTrue(choose(
                        new Edit("INSERT INTO printed SELECT firm, {SUM|AVG}(cents) FROM orders GROUP BY firm"),
                        Consent.KEEP)
                .refuses());
    }

    @Test
    void aConsentCountsForOneChange() {
        Edit first = new Edit(backlog("cents > {1|2}"));
        Verdict accepted = choose(first, Consent.KEEP);
        Consent consent = new Consent(accepted.id, Consent.KEEP, false);
        assertTrue(new Edit(backlog("cents > {1|3}")).verdict(consent).refuses());

        Edit restart = new Edit(first.saved(accepted), backlog("cents > 2"));
        Verdict unchanged = restart.verdict(new Consent(accepted.id, Consent.EMPTY, false));
        assertTrue(unchanged.isProven());
        assertEquals(4, Edit.kept(unchanged).size());
        Plan restarted = restart.saved(unchanged);
        assertEquals(restart.before.edition, restarted.edition);

        Edit back = new Edit(restarted, backlog("cents > 1"));
        assertTrue(back.verdict(consent).refuses());

        Edit again = new Edit(back.saved(choose(back, Consent.KEEP)), backlog("cents > 2"));
        assertNotEquals(accepted.id, again.verdict(consent).id);
    }

    @Test
    void allowNonRestoredStateDropsOnlyStateOfStatementsThatLoseSome() {
        String otherKey = "INSERT INTO printed SELECT {firm|status}, SUM(cents) FROM %s GROUP BY {firm|status}";

        assertEquals(
                List.of("GroupAggregate", "source orders"),
                Edit.kept(new Edit(String.format(otherKey, "orders") + OTHER).verdict(ALLOW_LOSS)));
        assertEquals(List.of(), Edit.kept(new Edit(String.format(otherKey, "changes")).verdict(ALLOW_LOSS)));
        assertTrue(
                new Edit(String.format(otherKey, "changes") + "; INSERT INTO dropped SELECT firm, cents FROM changes")
                        .verdict(ALLOW_LOSS)
                        .refuses());
        assertTrue(new Edit(backlog("cents > {1|2}")).verdict(ALLOW_LOSS).refuses());
    }

    @Test
    void stateThatFlinkCannotReadCanOnlyStartEmpty() {
        Edit edit = new Edit("INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm");
        Plan.Operator sums = edit.after.operators.stream()
                .filter(now -> now.label.equals("GroupAggregate"))
                .findFirst()
                .orElseThrow();
        String id = edit.verdict(Edit.NO_CONSENT).id;

        assertTrue(new Verdict(
                        edit.matching(),
                        Edit.UNCHANGED,
                        Map.of(sums, "unreadable"),
                        new Consent(id, Consent.KEEP, true))
                .refuses());
        assertEquals(
                List.of("source orders"),
                Edit.kept(new Verdict(
                        edit.matching(),
                        Edit.UNCHANGED,
                        Map.of(sums, "unreadable"),
                        new Consent(id, Consent.EMPTY, false))));
    }
}
