package dev.waterwheel.sql.planning;

import dev.waterwheel.sql.script.Tables;
import dev.waterwheel.sql.speed.FinalValues;
import dev.waterwheel.sql.speed.NeverEqual;
import dev.waterwheel.sql.speed.Speed;
import dev.waterwheel.sql.speed.Traits;
import dev.waterwheel.sql.speed.Twins;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.flink.configuration.Configuration;
import org.slf4j.LoggerFactory;

/** Plans a job with the settings that the rules of {@link Speed} choose for it. */
final class FastJob {
    /** Plans the statements. It gives the nodes to its argument before they get their code. */
    interface Planner extends Function<Consumer<Set<Object>>, PlannedJob> {}

    private final Speed speed;
    private final Configuration options;
    private final Traits traits;

    /** Takes the options that the planner reads. */
    FastJob(Speed speed, Configuration options, Traits traits) {
        this.speed = speed;
        this.options = options;
        this.traits = traits;
    }

    PlannedJob plan(Planner planner) {
        PlannedJob plain = planner.apply(this::chooseReuse);
        PlannedJob job = plain;
        String batch = speed.batch(traits, () -> proveFinalValues(plain));
        if (Speed.allowsBatches(batch)) {
            PlannedJob batched = inBatches(plain, planner);
            batch = batched == null ? Speed.OTHER_STATE : batch;
            job = batched == null ? plain : batched;
        }
        job.graph.getJobConfiguration().setString(Speed.ANSWERS, speed.reuse(traits) + " " + batch);
        return job;
    }

    private static String proveFinalValues(PlannedJob plain) {
        try {
            return new FinalValues(PlannedJob::inputs, plain.roots).findObstacle(plain.readRepetitions());
        } catch (RuntimeException | StackOverflowError e) { // the job must run all the same
            LoggerFactory.getLogger(FastJob.class).warn("The statements cannot be read, so no mini-batch is proven", e);
            return Speed.OTHER_STATE;
        }
    }

    /** Some connectors look at the setting when they get their code. */
    private void chooseReuse(Set<Object> nodes) {
        nodes.forEach(traits::addNode);
        nodes.stream()
                .map(Tables::of)
                .filter(Objects::nonNull)
                .map(Tables::options)
                .forEach(traits::addTable);
        if (speed.reuse(traits).equals(Speed.REUSES)) {
            Speed.optionsToReuse().forEach(options::setString);
        }
    }

    private static void rewriteUnchangedKeys(PlannedJob job) {
        Set<Object> rewriters = new FinalValues(PlannedJob::inputs, job.roots).findRewriters();
        job.graph.getStreamNodes().stream()
                .filter(operator -> PlannedJob.holdsState(operator) && rewriters.contains(job.ownerOf(operator)))
                .forEach(NeverEqual::install);
    }

    /** Null: the job's state is not proven to be the same. */
    private PlannedJob inBatches(PlannedJob plain, Planner planner) {
        Map<String, String> batching = speed.optionsToBatch(plain.nodes);
        Configuration before = new Configuration(options);
        try {
            batching.forEach(options::setString);
            PlannedJob batched =
                    planner.apply(nodes -> Speed.optionsToSpareJoins().forEach(options::setString));
            Twins twins = new Twins(PlannedJob::inputs);
            PlannedJob job = twins.areAll(plain.roots, batched.roots) ? plain.runningAs(batched, twins) : null;
            if (job != null) {
                rewriteUnchangedKeys(job);
            }
            return job;
        } catch (RuntimeException e) { // with a mini-batch, Flink expects updates of rows that some sinks only append
            LoggerFactory.getLogger(FastJob.class).info("The job runs without a mini-batch: {}", e.toString());
            return null;
        } finally {
            batching.keySet().forEach(options::removeKey);
            options.addAll(before);
        }
    }
}
