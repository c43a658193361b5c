package dev.waterwheel.sql.replay;

import static dev.waterwheel.internals.LauncherMembers.DESCRIBE_NEW_READERS;

import dev.waterwheel.sql.connectors.InputPast;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import java.io.IOException;
import java.util.Map;
import java.util.function.Function;
import org.apache.flink.configuration.Configuration;
import org.slf4j.LoggerFactory;

/** Asks the launcher once what was done to the input of a plan's sources. It also answers for other layouts of the same script. */
public final class InputPasts implements Function<Plan.Step, InputPast> {
    private final Plan plan;
    private final Configuration config;
    private final String snapshot;

    /** By the ids of nodes; null: not asked yet. */
    private Map<String, InputPast> told;

    private final InputPast untold = new InputPast();

    /** Takes the snapshot of the job, or the checkpoints of its run. */
    public InputPasts(Plan plan, Configuration config, String snapshot) {
        this.plan = plan;
        this.config = config;
        this.snapshot = snapshot;
    }

    @Override
    public InputPast apply(Plan.Step source) {
        told = told == null ? ask() : told;
        return plan.steps.stream()
                .filter(step ->
                        step.node != null && step.label.equals(source.label) && source.options.equals(step.options))
                .findFirst()
                .map(step -> told.get(String.valueOf(step.node.getId())))
                .orElse(untold);
    }

    private Map<String, InputPast> ask() {
        ClassLoader launcher = InputPasts.class.getClassLoader();
        if (!DESCRIBE_NEW_READERS.hasOwnerIn(launcher)) { // in a shared Flink of an older agent
            untold.hasUnknownStart = true;
            return Map.of();
        }
        try {
            String json =
                    DESCRIBE_NEW_READERS.call(DESCRIBE_NEW_READERS.ownerIn(launcher), plan.graph, config, snapshot);
            return PlanStore.JSON.readerForMapOf(InputPast.class).readValue(json);
        } catch (IOException | RuntimeException e) {
            LoggerFactory.getLogger(InputPasts.class).warn("It is not known which records the job has skipped", e);
            untold.isUnread = true;
            return Map.of();
        }
    }
}
