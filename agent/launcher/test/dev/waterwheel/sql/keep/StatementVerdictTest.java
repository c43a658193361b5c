package dev.waterwheel.sql.keep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.plan.PlanStore;
import java.io.IOException;
import java.util.List;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdict as the agent gets it. */
class StatementVerdictTest {
    private static final String OTHER_SUM = "INSERT INTO printed SELECT firm, cents FROM orders;"
            + "INSERT INTO by_key SELECT firm, SUM({cents|id}) FROM orders GROUP BY firm";

    @Test
    void aRefusalSaysWhatChangedWhatHappensAndTheWays() {
        JsonNode parts = new Edit(OTHER_SUM).data(Edit.NO_CONSENT).get("parts");
        JsonNode refused = parts.get(1);

        assertEquals(List.of("KeepsState", "Refused"), parts.findValuesAsText("outcome"));
        assertEquals("AsIfAlways", parts.at("/0/results").asText());
        assertEquals("by_key", refused.get("name").asText());
        assertEquals(1, refused.get("lines").size());
        assertEquals(
                "the list of aggregates \"SUM(cents)\" becomes \"SUM(id)\"",
                refused.at("/changes/0").asText());
        assertEquals(
                "the saved state of the aggregation does not fit the new query",
                refused.at("/effects/0").asText());
        assertEquals(List.of("empty", "keep"), refused.findValuesAsText("state"));
        assertEquals(
                "you can let the aggregation start empty",
                refused.at("/ways/0/effect").asText());
    }

    @Test
    void aRefusedStartHasTheVerdictOfTheCheck() throws IOException {
        String said = new Edit(OTHER_SUM).refuseStart().getSuppressed()[0].getMessage();

        assertEquals(
                new Edit(OTHER_SUM).data(Edit.NO_CONSENT),
                PlanStore.JSON.readTree(said.replaceFirst("^the verdict: ", "")).get("verdict"));
    }

    @Test
    void aConsentChangesTheOutcomeAndEndsTheWays() {
        for (List<String> way : List.of(List.of("empty", "LosesState"), List.of("keep", "NotKnown"))) {
            Edit edit = new Edit(OTHER_SUM);
            JsonNode data = edit.data(new Consent(edit.verdict(Edit.NO_CONSENT).id, way.get(0), false));

            assertEquals(List.of("KeepsState", way.get(1)), data.findValuesAsText("outcome"));
            assertEquals(List.of(), data.findValuesAsText("state"));
        }
    }

    @Test
    void aRemovedStatementHasItsFormerLine() {
        JsonNode removed = new Edit("INSERT INTO printed SELECT firm, cents FROM orders"
                        + "{; INSERT INTO dropped SELECT firm, SUM(cents) FROM orders GROUP BY firm|}")
                .data(Edit.NO_CONSENT)
                .at("/parts/1");

        assertTrue(removed.get("removed").asBoolean() && removed.get("lines").size() == 1, removed.toString());
        assertEquals("you can drop its state", removed.at("/ways/0/effect").asText());
    }

    @Test
    void aChangeFromNowOnIsNamed() {
        JsonNode part = new Edit("INSERT INTO printed SELECT {firm|UPPER(firm)}, cents FROM orders")
                .data(Edit.NO_CONSENT)
                .at("/parts/0");

        assertEquals("KeepsState", part.get("outcome").asText());
        assertEquals("FromNowOn", part.get("results").asText());
        assertTrue(part.at("/changes/0").asText().contains("UPPER(firm)"), part.toString());
    }

    @Test
    void aJoinSaysWhichColumnItLacks() {
        JsonNode data = new Edit(
                        "INSERT INTO printed SELECT o.firm, o.cents {|+ r.cents} FROM orders o JOIN refunds r ON o.id = r.id")
                .data(Edit.NO_CONSENT);

        assertEquals(
                "the INNER JOIN now needs \"refunds.cents\", which it has not saved for earlier rows",
                data.at("/parts/0/changes/0").asText());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT firm, SUM({cents|id}) FROM stock GROUP BY firm",
                "SELECT o.firm, r.cents FROM orders o JOIN refunds r ON o.{id|cents} = r.id",
                "SELECT firm, SUM({cents|id}) OVER (PARTITION BY firm ORDER BY ts) FROM orders",
                "SELECT firm, SUM({cents|id}) FROM TABLE(TUMBLE(TABLE orders, DESCRIPTOR(ts), INTERVAL '1' HOUR))"
                        + " GROUP BY firm, window_start, window_end",
                "SELECT firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY firm ORDER BY {cents|id}) n FROM orders) WHERE n < 3",
                "SELECT firm, cents FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY {firm|id} ORDER BY p) n FROM orders) WHERE n = 1"
            })
    void noOperatorHasItsNameOfFlink(String query) {
        Edit edit = new Edit("INSERT INTO printed " + query);
        String said = edit.refusal() + edit.data(Edit.NO_CONSENT);

        assertTrue(said.contains("\"Refused\""), said);
        assertFalse(said.matches("(?s).*(Aggregate|Join|Rank|Deduplicate|Normalize|Flink's operator).*"), said);
    }
}
