package dev.waterwheel.sql.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import java.io.IOException;
import java.io.InputStream;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.junit.jupiter.api.Test;

/** The runner of release eebb9ee4 saved plan-eebb9ee4-*.json for this script, each with its tree, on Flink 1.20 and 2.3. */
class ReleasedTreeTest {
    private static final String SCRIPT = "INSERT INTO printed SELECT o.firm, SUM(r.cents)"
            + " FROM (SELECT firm, id FROM orders WHERE cents > 1) o"
            + " JOIN (SELECT id, cents FROM refunds) r ON o.id = r.id"
            + " GROUP BY o.firm HAVING SUM(r.cents) > 5";

    private static String refusalOf(String edited) throws IOException {
        String flink = EnvironmentInformation.getVersion().startsWith("1.") ? "1.20" : "2.3";
        try (InputStream in = ReleasedTreeTest.class.getResourceAsStream("plan-eebb9ee4-" + flink + ".json")) {
            return new Edit(Plan.read(in), edited).refusal();
        }
    }

    @Test
    void theSameStatementsHaveTheSameTree() throws IOException {
        assertEquals("", refusalOf(SCRIPT));
    }

    @Test
    void editsAreJudgedByTheSavedTreeAlone() throws IOException {
        assertEquals("", refusalOf(SCRIPT.replace("> 1", "> 2")));
        String refusal = refusalOf(SCRIPT.replace("> 5", "> 6"));
        assertTrue(refusal.contains("these rows can change"), refusal);
    }
}
