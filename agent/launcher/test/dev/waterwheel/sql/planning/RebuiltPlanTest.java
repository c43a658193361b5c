package dev.waterwheel.sql.planning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.keep.Verdict;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.script.Start;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files plan-RELEASE.json are what released runners saved for these statements. They have no tree. */
class RebuiltPlanTest {
    static final String[] WRITER = {
        "CREATE TABLE sales (firm STRING, cents BIGINT) WITH ('connector' = 'datagen')",
        "CREATE TABLE sums (firm STRING, cents BIGINT) WITH ('connector' = 'print')",
        "INSERT INTO sums SELECT firm, SUM(cents) FROM sales WHERE cents > 1 GROUP BY firm HAVING SUM(cents) > 5"
    };

    private static final String SCRIPT = String.join(";", WRITER);

    private static Plan released(String release) throws IOException {
        try (InputStream in = RebuiltPlanTest.class.getResourceAsStream("plan-" + release + ".json")) {
            return Plan.read(in);
        }
    }

    private static Plan renewed(String release, Map<String, String> writerSettings) throws IOException {
        Plan plan = released(release);
        Start start = new Start();
        start.writer = Scripts.steps(WRITER);
        start.writerSettings = writerSettings;
        RebuiltPlan.renew(plan, new Configuration(), start);
        return plan;
    }

    @ParameterizedTest
    @ValueSource(strings = {"3fdd00e9", "6bb4da7f"})
    void unchangedStatementsKeepTheirState(String release) throws IOException {
        Verdict verdict =
                new Verdict(new Edit(released(release), SCRIPT).matching(), Edit.UNCHANGED, Map.of(), Edit.NO_CONSENT);

        assertTrue(verdict.isProven());
        assertEquals(List.of("GroupAggregate", "source sales"), Edit.kept(verdict));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3fdd00e9", "6bb4da7f"})
    void editsAreJudgedByTheStatementsThatWroteIt(String release) throws IOException {
        assertEquals("", new Edit(renewed(release, null), SCRIPT.replace("> 1", "> 2")).refusal());
        assertTrue(new Edit(renewed(release, null), SCRIPT.replace("> 5", "> 6"))
                .refusal()
                .contains("these rows can change"));
        assertTrue(new Edit(renewed(release, Map.of("table.exec.legacy-cast-behaviour", "enabled")), SCRIPT)
                .refusal()
                .contains("legacy-cast-behaviour"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3fdd00e9", "6bb4da7f"})
    void withoutThemNoEditIsProven(String release) throws IOException {
        assertTrue(new Edit(released(release), SCRIPT.replace("> 1", "> 2"))
                .refusal()
                .matches(".*an older agent.*ways: empty, keep]"));
    }
}
