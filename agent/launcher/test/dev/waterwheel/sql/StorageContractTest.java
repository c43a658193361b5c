package dev.waterwheel.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.waterwheel.launcher.TestedStorage;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import java.io.IOException;
import java.util.Set;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The SQL runner's part of the launcher's test of the same name. */
class StorageContractTest {
    private final Path job = TestedStorage.newJob();

    @Test
    void aNewJobHasNoPlan() throws IOException {
        assertNull(PlanStore.planOf(job + "/savepoints/t1-r1-1/savepoint-a"));
        assertEquals("", storeOf("t1/r1").newest().script);
        assertEquals(Set.of(), storeOf("t1/r1").doneStatements());
    }

    @Test
    void plansAreFoundBySnapshotAndByAge() throws IOException {
        storeOf("t1/r9").write(planOf("first"));
        storeOf("t1/r10").write(planOf("replaced"));
        storeOf("t1/r10").write(planOf("second"));
        storeOf("t1/r10").write(planOf("second"));

        assertEquals("first", PlanStore.planOf(job + "/savepoints/t1-r9-1/savepoint-a").script);
        assertEquals("second", PlanStore.planOf(job + "/t1/r10/checkpoints/a/chk-1").script);
        assertEquals("second", storeOf("t2/r1").newest().script);
    }

    @Test
    void doneStatementsAddToThoseOfOlderRuns() throws IOException {
        TestedStorage.put(new Path(job, "plans/done/a"), "");
        storeOf("t1/r2").markDone(Set.of("a", "b"));

        assertEquals(Set.of("a", "b"), storeOf("t1/r3").doneStatements());
    }

    @Test
    @Tag("server")
    void aPlanThatCannotBeReadIsNotMissing() {
        assertThrows(Exception.class, () -> PlanStore.planOf(job + "/unreadable/t1/r1/checkpoints/a/chk-1"));
        assertThrows(Exception.class, () -> storeOf("unreadable/t1/r1").newest());
        assertThrows(Exception.class, () -> storeOf("unreadable/t1/r1").doneStatements());
    }

    private PlanStore storeOf(String run) throws IOException {
        return new PlanStore(
                new Configuration().set(CheckpointingOptions.CHECKPOINTS_DIRECTORY, job + "/" + run + "/checkpoints"));
    }

    private static Plan planOf(String script) {
        Plan plan = new Plan();
        plan.script = script;
        return plan;
    }
}
