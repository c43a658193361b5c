package dev.waterwheel.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ReplayTest {
    private static final String CARTS = files("carts", "json");
    private static final String ONE_MORE_AGGREGATE =
            CARTS + "INSERT INTO by_key SELECT firm, SUM(cents) {|+ MAX(cents)} FROM carts GROUP BY firm;";
    private static final String OTHER = "INSERT INTO by_row SELECT firm, COUNT(*) FROM orders GROUP BY firm;";
    private static final String MIRROR = files("members", "debezium-json") + OTHER
            + "CREATE TABLE mirror (firm STRING, cents BIGINT, PRIMARY KEY (firm) NOT ENFORCED) WITH ('connector' = 'print');"
            + "INSERT INTO mirror SELECT firm, %s FROM members";

    private static String files(String name, String format) {
        String key = format.equals("json") ? "" : ", PRIMARY KEY (firm) NOT ENFORCED";
        return "CREATE TABLE " + name + " (firm STRING, cents BIGINT" + key + ") WITH "
                + "('connector' = 'filesystem', 'path' = '/nowhere/" + name + "', 'format' = '" + format + "');";
    }

    private static Verdict replayed(Edit edit) {
        return edit.verdict(new Consent(edit.verdict(Edit.NO_CONSENT).id, Consent.REPLAY, false));
    }

    private static Consent request(String id) {
        Consent consent = new Consent(id, Consent.REPLAY, false);
        consent.requested = true;
        return consent;
    }

    @Test
    void isOfferedFirstAndLeavesOtherSourcesAlone() {
        Edit edit = new Edit(ONE_MORE_AGGREGATE + OTHER);
        assertTrue(edit.refusal().endsWith("ways: replay, empty]"), edit.refusal());

        Verdict verdict = replayed(edit);

        assertFalse(verdict.refuses());
        assertEquals(List.of("GroupAggregate", "source orders"), Edit.kept(verdict));
    }

    @Test
    void aStatementThatSharesTheSourceIsReplayedToo() {
        Verdict verdict = replayed(
                new Edit(ONE_MORE_AGGREGATE + "INSERT INTO printed SELECT firm, MIN(cents) FROM carts GROUP BY firm"));

        assertFalse(verdict.refuses());
        assertEquals(List.of(), Edit.kept(verdict));
    }

    @Test
    void aSinkWithoutAKeyNeedsANewTable() {
        String audit = ONE_MORE_AGGREGATE
                + "CREATE TABLE audit (k STRING, v BIGINT) WITH ('connector' = 'oracle', 'table-name' = '%s');"
                + "INSERT INTO audit SELECT firm, cents FROM carts";

        Verdict same = replayed(new Edit(String.format(audit, "audit")));
        assertTrue(same.refuses());
        assertEquals(
                "A replay would write rows twice: give sink audit a new table, topic or path", same.replay.obstacle);

        assertFalse(replayed(new Edit(String.format(audit, "{audit|audit_2}"))).refuses());
    }

    @Test
    void anotherNameForATableDoesNotMakeItNew() {
        Edit edit = new Edit(ONE_MORE_AGGREGATE
                + "CREATE TABLE {audit|log} (k STRING, {v|w} BIGINT) WITH ('connector' = 'oracle', 'table-name' = 'audit');"
                + "INSERT INTO {audit|log} SELECT firm, cents FROM carts");

        assertTrue(replayed(edit).refuses());
    }

    @Test
    void aSourceMustBeKnownToReadAgain() {
        Verdict verdict =
                replayed(new Edit("INSERT INTO printed SELECT firm, {SUM|MAX}(cents) FROM orders GROUP BY firm"));

        assertTrue(verdict.refuses());
        assertTrue(verdict.replay.obstacle.contains("source orders is not known to read its rows again"));
    }

    @Test
    void aRequestReplaysWhatIsRightOnlyFromAnEditOn() {
        Edit masked = new Edit(String.format(MIRROR, "{cents|0}"));
        assertTrue(masked.lines(Edit.NO_CONSENT)
                .matches("(?s).*INTO mirror: keeps its state; from now on: .*can be replayed.*"));
        Edit later = new Edit(masked.saved(masked.verdict(Edit.NO_CONSENT)), String.format(MIRROR, "0"));
        assertTrue(later.lines(Edit.NO_CONSENT).contains("from now on: an earlier edit"));

        Verdict verdict = later.verdict(request("first"));
        assertEquals(List.of("GroupAggregate", "source orders"), Edit.kept(verdict));

        Edit restart = new Edit(later.saved(verdict), String.format(MIRROR, "0"));
        assertEquals(Set.of(), restart.verdict(Edit.NO_CONSENT).partial());
        assertTrue(Edit.kept(restart.verdict(request("first"))).contains("source members"), "a request counts once");
        assertFalse(Edit.kept(restart.verdict(request("second"))).contains("source members"));
    }

    @Test
    void theReachOfATopicIsThatOfAllItsPartitions() {
        KafkaReach reach = new KafkaReach();
        reach.add(0, -1, 0, 0, -1);
        reach.add(40, 9000, 40, 100, -1);
        reach.add(0, 7000, 0, 5, -1);
        assertEquals(List.of(7000L, 65L, 40L), List.of(reach.oldest, reach.records, reach.deleted));

        KafkaReach since = new KafkaReach();
        since.add(40, 9000, 70, 100, 9500);
        since.add(0, 7000, -1, 5, 9500);
        assertEquals(List.of(7000L, 30L, 0L), List.of(since.oldest, since.records, since.deleted));
    }
}
