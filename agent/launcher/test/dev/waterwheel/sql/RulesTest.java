package dev.waterwheel.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.connectors.Identity;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.runtime.typeutils.RowDataSerializer;
import org.apache.flink.table.types.logical.VarCharType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class RulesTest {
    private static final String SUMS = "INSERT INTO printed SELECT firm, SUM(cents) FROM orders GROUP BY firm";

    private static final String OTHER_BROKERS =
            "CREATE TABLE orders (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'APPENDED', "
                    + "'seed' = '1', 'topic' = 'orders', 'properties.bootstrap.servers' = '{one|other}:9092');" + SUMS;

    @TestFactory
    Stream<DynamicTest> eachEditHasItsVerdict() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("edits.sql")) {
            String[] cases = new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n\n");
            return Stream.of(cases)
                    .skip(1)
                    .map(text -> text.split("\n", 2))
                    .map(parts -> DynamicTest.dynamicTest(parts[0], () -> {
                        String[] heading = parts[0].substring("-- ".length()).split(": ", 3);
                        String lines = new Edit(parts[1]).lines(Edit.NO_CONSENT);
                        assertEquals(heading[0], meaningOf(lines), lines);
                        assertTrue(heading.length < 3 || lines.contains(heading[2]), lines);
                    }));
        }
    }

    private static String meaningOf(String lines) {
        if (lines.contains("cannot keep its state") || lines.contains("state would be lost")) {
            return "refused";
        }
        return lines.contains("from now on") ? "from now on" : "as if";
    }

    @Test
    void aResultMayNotTestAColumnWhoseFilterAnEarlierEditHasChanged() {
        String join =
                "INSERT INTO printed SELECT r.firm, %s FROM orders o JOIN refunds r ON o.id = r.id WHERE o.cents > %s";
        String capped = "CASE WHEN o.cents > 15 THEN o.cents ELSE o.cents + 1 END";
        assertEquals("", new Edit(String.format(join, "{o.cents|o.cents * 2}", "20")).refusal());

        Edit narrower = new Edit(String.format(join, "o.cents", "{10|20}"));
        assertEquals("", narrower.refusal());
        Edit restart =
                new Edit(narrower.saved(narrower.verdict(Edit.NO_CONSENT)), String.format(join, "o.cents", "20"));
        Plan restarted = restart.saved(restart.verdict(Edit.NO_CONSENT));

        assertEquals("", new Edit(restarted, String.format(join, "o.cents * 2", "20")).refusal());
        String refusal = new Edit(restarted, String.format(join, capped, "20")).refusal();
        assertTrue(refusal.contains("an earlier edit has changed the filter on cents"), refusal);
    }

    @Test
    void aDecoderCanChangeOnlyBeforeTheFirstRow() {
        Edit edit = new Edit(
                "CREATE TABLE bills (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG',"
                        + " 'seed' = '1'{|, 'decoding.plugin.name' = 'pgoutput'}); INSERT INTO by_key SELECT * FROM bills");
        assertEquals("", edit.refusal());

        Snapshot written = new Snapshot();
        written.operators.putAll(edit.snapshot.operators);
        Edit later = new Edit(
                edit.before,
                "CREATE TABLE bills (firm STRING, cents BIGINT) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG',"
                        + " 'seed' = '1', 'decoding.plugin.name' = 'pgoutput'); INSERT INTO by_key SELECT * FROM bills");
        Matching matching = new Matching(later.before, later.after, written);
        assertTrue(new Verdict(matching, Edit.EDITED, Map.of(), Edit.NO_CONSENT).refuses());
    }

    @Test
    void aTypeThatReachesSeveralClausesIsNamedOnce() {
        String lines = new Edit(
                        "CREATE TABLE bills (id {INT|BIGINT}) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '1', 'format' = 'json');"
                                + "INSERT INTO by_key SELECT CAST(id AS STRING), COUNT(*) FROM bills WHERE id > 0 GROUP BY id")
                .lines(Edit.NO_CONSENT);

        assertTrue(lines.contains("the type of \"id\": \"INTEGER\" becomes \"BIGINT\""), lines);
        assertEquals(lines.indexOf("BIGINT"), lines.lastIndexOf("BIGINT"), lines);
    }

    /** The reason why a longer text as a key is refused. */
    @Test
    void flinkRestoresNoRowWithALongerText() {
        RowDataSerializer saved = new RowDataSerializer(new VarCharType(20));
        RowDataSerializer longer = new RowDataSerializer(VarCharType.STRING_TYPE);

        assertTrue(longer.snapshotConfiguration()
                .resolveSchemaCompatibility(saved.snapshotConfiguration())
                .isIncompatible());
    }

    @Test
    void aFieldThatNoRuleKnowsIsComparedToo() {
        for (String kind : List.of("LogicalAggregate", "LogicalProject", "AggregateCall", "Table")) {
            Edit edit = new Edit(SUMS);
            assertEquals("", edit.refusal());
            edit.before.tree.nodes.stream()
                    .filter(node -> node.kind.equals(kind))
                    .forEach(node -> node.fields.put("ofAnotherFlink", "true"));

            assertTrue(edit.verdict(Edit.NO_CONSENT).refuses(), kind);
            assertFalse(new Verdict(edit.matching(), Edit.UNCHANGED, Map.of(), Edit.NO_CONSENT).refuses(), kind);
        }
    }

    @Test
    void aFirstTtlNeedsAFlinkThatCanAddTimeStamps() {
        Edit edit = new Edit("{|SET 'table.exec.state.ttl' = '7 d';}" + SUMS);
        for (String version : List.of("1.20.5", "2.0.2", "2.1.3")) {
            edit.before.flinkVersion = version;
            edit.after.flinkVersion = version;
            assertTrue(edit.refusal().matches(".*the aggregation.*TTL.*ways: empty]"), edit.refusal());
        }
        edit.after.flinkVersion = "2.2.1";
        assertEquals("", edit.refusal());
    }

    @Test
    void noFlinkAddsTimeStampsToATopN() {
        Edit edit = new Edit("{|SET 'table.exec.state.ttl' = '7 d';} INSERT INTO printed SELECT firm, cents FROM "
                + "(SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY cents) AS n FROM orders) WHERE n <= 3");

        assertTrue(edit.refusal().matches(".*the top-N.*TTL.*ways: empty]"), edit.refusal());
    }

    @Test
    void anotherAddressKeepsThePositionOnlyInTheSameKafka() {
        Edit edit = new Edit(OTHER_BROKERS);
        assertTrue(edit.refusal().contains("'properties.bootstrap.servers' differs"), edit.refusal());

        edit.before.steps.get(0).identity = kafka("cluster", "topic");
        edit.after.steps.get(0).identity = kafka("cluster", "topic");
        assertEquals("", edit.refusal());

        for (Identity other : List.of(kafka("cluster", "another topic"), kafka("another cluster", "topic"))) {
            edit.after.steps.get(0).identity = other;
            assertTrue(edit.refusal().contains("belongs to another Kafka"), edit.refusal());
            assertTrue(new Verdict(edit.matching(), Edit.UNCHANGED, Map.of(), Edit.NO_CONSENT).refuses());
        }
    }

    @Test
    void anAddressThatChangesWithoutAnEditIsNotKnownAndStopsNothing() {
        Verdict verdict = new Verdict(new Edit(OTHER_BROKERS).matching(), Edit.UNCHANGED, Map.of(), Edit.NO_CONSENT);

        assertFalse(verdict.refuses());
        assertEquals(
                "source orders", verdict.premises.unproven.keySet().iterator().next().label);
    }

    private static Identity kafka(String cluster, String topicId) {
        Identity identity = new Identity();
        identity.cluster = cluster;
        identity.parts.put("orders", topicId);
        return identity;
    }
}
