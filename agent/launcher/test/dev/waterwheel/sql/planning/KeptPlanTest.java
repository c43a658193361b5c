package dev.waterwheel.sql.planning;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.table.functions.ScalarFunction;
import org.junit.jupiter.api.Test;

public class KeptPlanTest {
    private static final String SOURCE =
            "CREATE TABLE numbers (n INT) WITH ('connector' = 'datagen', 'number-of-rows' = '$(ROWS)')";
    private static final String SINK = "CREATE TABLE nowhere (n INT, c BIGINT) WITH ('connector' = 'blackhole')";
    private static final String INSERT = "INSERT INTO nowhere SELECT n, COUNT(*) FROM numbers GROUP BY n";
    private static final Layout LAYOUT = new Layout(List.of(0), "");

    public static final class Twice extends ScalarFunction {
        private static final long serialVersionUID = 1L;

        public Integer eval(Integer n) {
            return 2 * n;
        }
    }

    private static Configuration config() {
        return Configuration.fromMap(Map.of("parallelism.default", "1"));
    }

    private static List<Statement> script(String... statements) {
        return Scripts.of(Map.of("ROWS", "1"), statements);
    }

    private static Session plan(String... statements) {
        return new Session(config(), script(statements), CatalogChanges.dryRun(new HashSet<>()));
    }

    private static boolean followsFromInputs(String... statements) {
        Session session = plan(statements);
        return KeptPlan.followsFromInputs(session, session.plan(new Plan()));
    }

    private static Session keep() {
        Configuration ahead = config();
        ahead.setString(KeptPlan.PLAN_AHEAD, "true");
        Session session = new Session(ahead, script(SOURCE, SINK, INSERT), CatalogChanges.dryRun(new HashSet<>()));
        KeptPlan.keep(session, LAYOUT, ahead);
        return session;
    }

    @Test
    void theStartGetsItOnceWithItsOwnSnapshot() throws Exception {
        Session kept = keep();
        Configuration start = config().set(StateRecoveryOptions.SAVEPOINT_PATH, "file:/savepoint");

        assertSame(kept, KeptPlan.take(script(SOURCE, SINK, INSERT), session -> LAYOUT, start));

        assertEquals(
                "file:/savepoint",
                kept.job().graph.getSavepointRestoreSettings().getRestorePath());
        assertFalse(kept.job().graph.getJobConfiguration().containsKey(KeptPlan.PLAN_AHEAD));
        assertEquals(plan(SOURCE, SINK, INSERT).plan(new Plan()).fingerprint, kept.plan(new Plan()).fingerprint);
        assertNull(KeptPlan.take(script(SOURCE, SINK, INSERT), session -> LAYOUT, start));
    }

    @Test
    void anotherScriptVariableLayoutOrSettingIsPlannedAnew() {
        keep();
        assertNull(KeptPlan.take(script(SOURCE, SINK, INSERT), session -> LAYOUT.withoutBatches(), config()));
        keep();
        assertNull(KeptPlan.take(script(SOURCE, SINK, INSERT + " HAVING n > 0"), session -> LAYOUT, config()));
        keep();
        assertNull(KeptPlan.take(Scripts.of(Map.of("ROWS", "2"), SOURCE, SINK, INSERT), session -> LAYOUT, config()));
        keep();
        Configuration other = config();
        other.setString("table.exec.state.ttl", "1 h");
        assertNull(KeptPlan.take(script(SOURCE, SINK, INSERT), session -> LAYOUT, other));
    }

    @Test
    void aPlanThatDependsOnMoreIsNotKept() {
        assertTrue(followsFromInputs(SOURCE, SINK, INSERT));
        assertFalse(followsFromInputs("SET 'execution.runtime-mode' = 'batch'", SOURCE, SINK, INSERT));
        String files =
                "CREATE TABLE numbers (n INT) WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = 'file:/in')";
        assertFalse(followsFromInputs(files, SINK, INSERT));
        String function = "CREATE TEMPORARY FUNCTION twice AS '" + Twice.class.getName() + "'";
        assertFalse(followsFromInputs(function, SOURCE, SINK, INSERT));
    }
}
