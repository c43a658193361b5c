package dev.waterwheel.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;

/** plan-3fdd00e9.json is what the released runner saved for these statements. It has no steps. */
class RebuiltPlanTest {
    static final String[] WRITER = {
        "CREATE TABLE sales (firm STRING, cents BIGINT) WITH ('connector' = 'datagen')",
        "CREATE TABLE sums (firm STRING, cents BIGINT) WITH ('connector' = 'print')",
        "INSERT INTO sums SELECT firm, SUM(cents) FROM sales WHERE cents > 1 GROUP BY firm HAVING SUM(cents) > 5"
    };

    private static final String SCRIPT = String.join(";", WRITER);

    private static Plan released() throws IOException {
        try (InputStream in = RebuiltPlanTest.class.getResourceAsStream("plan-3fdd00e9.json")) {
            return Plan.read(in);
        }
    }

    private static Plan withSteps(Map<String, String> writerSettings) throws IOException {
        Plan plan = released();
        Start start = new Start();
        start.writer = Scripts.steps(WRITER);
        start.writerSettings = writerSettings;
        RebuiltPlan.renew(plan, new Configuration(), start);
        return plan;
    }

    @Test
    void unchangedStatementsKeepTheirState() throws IOException {
        Verdict verdict =
                new Verdict(new Edit(released(), SCRIPT).matching(), Edit.UNCHANGED, Map.of(), Edit.NO_CONSENT);

        assertTrue(verdict.isProven());
        assertEquals(List.of("GroupAggregate", "source sales"), Edit.kept(verdict));
    }

    @Test
    void editsAreJudgedByTheStatementsThatWroteIt() throws IOException {
        assertEquals("", new Edit(withSteps(null), SCRIPT.replace("> 1", "> 2")).refusal());
        assertTrue(new Edit(withSteps(null), SCRIPT.replace("> 5", "> 6"))
                .refusal()
                .contains("these rows can change"));
        assertTrue(new Edit(withSteps(Map.of("table.exec.legacy-cast-behaviour", "enabled")), SCRIPT)
                .refusal()
                .contains("legacy-cast-behaviour"));
    }

    @Test
    void withoutThemNoEditIsProven() throws IOException {
        assertTrue(new Edit(released(), SCRIPT.replace("> 1", "> 2"))
                .refusal()
                .matches(".*an older agent.*ways: empty, keep]"));
    }
}
