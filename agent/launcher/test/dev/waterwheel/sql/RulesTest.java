package dev.waterwheel.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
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
                        String refusal = new Edit(parts[1]).refusal();
                        String[] heading = parts[0].split(": ");
                        if (heading[0].equals("-- kept")) {
                            assertEquals("", refusal, parts[0]);
                        } else {
                            assertTrue(refusal.contains(heading[2]), parts[0] + ", but the check says: " + refusal);
                        }
                    }));
        }
    }

    @Test
    void aFilteredColumnCanBecomeAConstantOnlyIfAllRowsHavePassedThatFilter() {
        String join =
                "INSERT INTO printed SELECT %s, r.cents FROM orders o JOIN refunds r ON o.id = r.id WHERE o.status = '%s'";
        assertEquals("", new Edit(String.format(join, "{'none'|o.status}", "new")).refusal());

        Edit otherFilter = new Edit(String.format(join, "'none'", "{new|held}"));
        assertEquals("", otherFilter.refusal());
        Edit restart = new Edit(
                otherFilter.saved(otherFilter.verdict(Edit.NO_CONSENT)), String.format(join, "'none'", "held"));
        Edit shown = new Edit(restart.saved(restart.verdict(Edit.NO_CONSENT)), String.format(join, "o.status", "held"));
        assertTrue(shown.refusal().contains("earlier condition on status"), shown.refusal());
    }

    @Test
    void aFirstTtlNeedsAFlinkThatCanAddTimeStamps() {
        Edit edit = new Edit("{|SET 'table.exec.state.ttl' = '7 d';}" + SUMS);
        for (String version : List.of("1.20.5", "2.0.2", "2.1.3")) {
            edit.before.flinkVersion = version;
            edit.after.flinkVersion = version;
            assertTrue(edit.refusal().matches(".*GroupAggregate.*TTL.*ways: empty]"), edit.refusal());
        }
        edit.after.flinkVersion = "2.2.1";
        assertEquals("", edit.refusal());
    }

    @Test
    void noFlinkAddsTimeStampsToATopN() {
        Edit edit = new Edit("{|SET 'table.exec.state.ttl' = '7 d';} INSERT INTO printed SELECT firm, cents FROM "
                + "(SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY cents) AS n FROM orders) WHERE n <= 3");

        assertTrue(edit.refusal().matches(".*Rank.*TTL.*ways: empty]"), edit.refusal());
    }

    @Test
    void anotherAddressKeepsThePositionOnlyInTheSameKafka() {
        Edit edit = new Edit(OTHER_BROKERS);
        assertTrue(edit.refusal().contains("'properties.bootstrap.servers' differs"), edit.refusal());

        edit.before.steps.get(0).kafka = kafka("cluster", "topic");
        edit.after.steps.get(0).kafka = kafka("cluster", "topic");
        assertEquals("", edit.refusal());

        for (KafkaIdentity other : List.of(kafka("cluster", "another topic"), kafka("another cluster", "topic"))) {
            edit.after.steps.get(0).kafka = other;
            assertTrue(edit.refusal().contains("belongs to another Kafka"), edit.refusal());
            assertTrue(new Verdict(edit.matching(), false, Map.of(), Edit.NO_CONSENT).refuses());
        }
    }

    @Test
    void anAddressThatChangesWithoutAnEditIsNotKnownAndStopsNothing() {
        Verdict verdict = new Verdict(new Edit(OTHER_BROKERS).matching(), false, Map.of(), Edit.NO_CONSENT);

        assertFalse(verdict.refuses());
        assertTrue(verdict.rules.notKnown.get(0).toString().contains("whether source orders reads the same data"));
    }

    private static KafkaIdentity kafka(String cluster, String topicId) {
        KafkaIdentity identity = new KafkaIdentity();
        identity.cluster = cluster;
        identity.topics.put("orders", topicId);
        return identity;
    }
}
