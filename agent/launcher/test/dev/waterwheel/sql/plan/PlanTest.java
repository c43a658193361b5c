package dev.waterwheel.sql.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.keep.Report;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.script.Statement;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final String[] WITH_SECRETS = {
        "CREATE TABLE sales (firm STRING, id BIGINT) WITH ('connector' = 'oracle', 'input' = 'CHANGELOG', 'seed' = '1', 'password' = '$(LOGIN)')",
        "CREATE TABLE sums (firm STRING, n BIGINT) WITH ('connector' = 'print')",
        "INSERT INTO sums SELECT SHA256(firm || '$(SALT)'), COUNT(*) FROM sales /*+ OPTIONS('token' = '$(LOGIN)') */"
                + " WHERE firm IN ('mill', 'a-$(SALT)') AND id <> $(PIN) GROUP BY firm"
    };

    private static List<Statement> script(String login, String salt) {
        return Scripts.of(Map.of("LOGIN", login, "SALT", salt, "PIN", "48151623"), WITH_SECRETS);
    }

    private static Session session(List<Statement> script) {
        return new Session(new Configuration(), script, CatalogChanges.dryRun(Set.of()));
    }

    private static Plan plan(List<Statement> script) {
        Plan plan = session(script).plan(new Plan());
        Uids.generate(plan.operators, Set.of());
        return plan;
    }

    @Test
    void neitherAPlanNorAReportHasTheValueOfAVariable() throws IOException {
        Plan before = plan(script("hunter-two", "pepper-one"));
        List<Statement> rotated = script("hunter-three", "pepper-two");
        Session session = session(rotated);
        Matching matching = new Matching(before, session.plan(before), Snapshot.expectedOf(before));
        Verdict verdict = new Verdict(matching, Likeness.of(before, rotated, new Start()), Map.of(), Edit.NO_CONSENT);

        String refusal = new Report(session, verdict).refusal().getMessage();

        assertTrue(refusal.contains("the filter on sales") && refusal.contains("'mill'"), refusal);
        for (String text : List.of(refusal, PlanStore.JSON.writeValueAsString(before))) {
            assertFalse(text.matches("(?s).*(hunter|pepper|48151623).*"), text);
        }
    }

    @Test
    void twoJobsHaveOtherDigestsForTheSamePassword() {
        List<Statement> script = script("hunter-two", "pepper-one");

        assertNotEquals(passwordIn(plan(script)), passwordIn(plan(script)));
    }

    private static String passwordIn(Plan plan) {
        return plan.tree.nodes.stream()
                .filter(node -> node.fields.containsKey("option password"))
                .findFirst()
                .orElseThrow()
                .fields
                .get("option password");
    }

    @Test
    void anotherLoginLeavesTheQueriesTheSame() {
        Plan before = plan(script("hunter-two", "pepper-one"));

        assertTrue(Likeness.of(before, script("hunter-three", "pepper-one"), new Start()).sameQueries);
        assertFalse(Likeness.of(before, script("hunter-two", "pepper-two"), new Start()).sameQueries);
    }

    @Test
    void theCaseOfATextIsAnEditAndTheLayoutIsNone() {
        String sums = "INSERT INTO printed SELECT firm, SUM(cents) FROM changes WHERE status = 'new' GROUP BY firm";
        Plan before = Edit.saved(sums);

        assertTrue(Likeness.of(before, Edit.statements(sums.replace("'new'", "'NEW'")), new Start()).edited);
        assertFalse(Likeness.of(before, Edit.statements(sums.replace(" WHERE", "\n  where")), new Start()).edited);
    }

    /** It then plans the statements again, instead of refusing a start for premises that it misses. */
    @Test
    void aReleasedRunnerFindsNoSteps() throws IOException {
        String saved = PlanStore.JSON.writeValueAsString(plan(script("a", "b")));

        assertFalse(saved.matches("(?s).*\"steps?\":.*"), saved);
    }

    @Test
    void aLongUnionIsSavedAndCompared() {
        String branches = IntStream.range(0, 30)
                .mapToObj(number -> "SELECT firm, cents + " + number + " AS cents FROM changes")
                .collect(Collectors.joining(" UNION ALL "));

        assertEquals(
                "",
                new Edit("INSERT INTO printed SELECT firm, SUM(cents) {|+ 1} FROM (" + branches + ") GROUP BY firm")
                        .refusal());
    }
}
