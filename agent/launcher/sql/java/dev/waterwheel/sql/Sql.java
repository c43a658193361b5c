package dev.waterwheel.sql;

import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.submit.Submission;

/**
 * The program of a job that has SQL instead of a jar. Its arguments are the statements, as the agent has split them, and a
 * {@link Start}. All INSERTs become one job.
 */
public final class Sql {
    private Sql() {}

    public static void main(String[] args) throws Exception {
        Start start = PlanStore.JSON.readValue(args.length > 1 ? args[1] : "{}", Start.class);
        start.statements = PlanStore.JSON.readTree(args[0]);
        new Submission(start).run();
    }
}
