package dev.waterwheel.sql.replay;

import static dev.waterwheel.internals.GraphMembers.OPERATOR_FACTORY;

import dev.waterwheel.sql.connectors.Beginning;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.HeldAssigner;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Tally;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.PlanStore;
import dev.waterwheel.sql.plan.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Carries a replay out at the sources: notes where they begin, makes them read from there, and closes their accounts. */
public final class Rereading {
    /** The agent reads this parameter of the job to show the progress. */
    private static final String PARAMETER = "waterwheel.replay";

    private Rereading() {}

    /** Notes in the plan that the sources of a replay begin now, with what they had when it was proven. */
    public static void begin(Plan plan, List<Plan.Step> sources, Function<Plan.Step, Past> pasts, String id) {
        long now = System.currentTimeMillis();
        for (Plan.Step source : sources) {
            Past past = pasts.apply(source);
            source.replay = new Beginning();
            source.replay.id = id;
            source.replay.began = now;
            source.replay.since = past.since;
            source.replay.records = past.records();
            source.replay.ranges.putAll(past.ranges);
            source.replay.newestFile = past.newestFile;
            source.replay.gone = past.gone;
            source.replay.holdsEventTime = ReplayProof.holdsEventTime(plan, source, past);
        }
    }

    /** If a snapshot shows that all ranges are replayed, this moves their accounts into its plan. Their sources are then Flink's own again. */
    public static void close(Plan plan, Snapshot snapshot) throws IOException {
        Map<Plan.Step, List<Tally>> open = new HashMap<>();
        for (Plan.Operator operator : plan.operators) {
            Plan.Step source = operator.step < 0 ? null : plan.steps.get(operator.step);
            if (source != null && source.replay != null && !source.replay.ranges.isEmpty()) {
                open.computeIfAbsent(source, step -> new ArrayList<>())
                        .addAll(Connectors.findSource(source.shape).countReplayed(snapshot.splitsOf(operator.id)));
            }
        }
        if (open.keySet().stream().anyMatch(source -> open.get(source).size() < source.replay.ranges.size())) {
            return;
        }
        open.forEach((source, accounts) -> {
            source.replay.ranges.clear();
            source.replay.read =
                    accounts.stream().mapToLong(account -> account.read).sum();
            source.replay.skipped =
                    accounts.stream().mapToLong(account -> account.skipped).sum();
            String lost = Past.count(source.replay.skipped, "record") + " of " + source.label + " ("
                    + Connectors.find(source.shape).title() + " deleted them during the replay)";
            for (String table : source.replay.skipped > 0 ? source.tables : Set.<String>of()) {
                plan.lacks.merge(table, lost, (earlier, more) -> earlier + ", and " + more);
            }
        });
    }

    /** Each start does this. A source that has a position in its state continues from there. */
    public static void rewind(Plan plan) throws IOException {
        List<Plan.Step> sources =
                plan.steps.stream().filter(step -> step.replay != null).collect(Collectors.toList());
        if (sources.isEmpty()) {
            return;
        }
        sources.stream().filter(source -> source.replay.read < 0).forEach(Rereading::rewind);
        Beginning newest = Collections.max(sources, Comparator.comparingLong(source -> source.replay.began)).replay;
        sources.removeIf(source -> !source.replay.id.equals(newest.id));
        Map<String, String> parameters = new HashMap<>(
                plan.graph.getExecutionConfig().getGlobalJobParameters().toMap());
        parameters.put(PARAMETER, PlanStore.JSON.writeValueAsString(describe(plan, newest, sources)));
        plan.graph.getExecutionConfig().setGlobalJobParameters(Configuration.fromMap(parameters));
    }

    private static void rewind(Plan.Step source) {
        boolean holds = source.replay.holdsEventTime && source.assigners != null;
        Connectors.findSource(source.shape)
                .rewind(source.node.getOperatorFactory(), source.options, source.replay, holds);
        for (StreamNode assigner : holds ? source.assigners : List.<StreamNode>of()) {
            OPERATOR_FACTORY.set(assigner, new HeldAssigner(OPERATOR_FACTORY.get(assigner)));
        }
    }

    private static Map<String, Object> describe(Plan plan, Beginning newest, List<Plan.Step> sources) {
        List<Map<String, Object>> described = new ArrayList<>();
        Set<String> timed = new TreeSet<>();
        for (Plan.Step source : sources) {
            Beginning replay = source.replay;
            // Two readers of one table can have the same name.
            String vertex = plan.operators.stream()
                    .filter(operator -> operator.stateful && operator.step == plan.steps.indexOf(source))
                    .findFirst()
                    .orElseThrow()
                    .id;
            described.add(Map.of(
                    "vertex",
                    vertex,
                    "operator",
                    source.node.getOperatorName(),
                    "records",
                    replay.records,
                    "counts",
                    replay.awaitsItsEnd(),
                    "holds",
                    replay.holdsEventTime,
                    "closed",
                    replay.read >= 0,
                    "read",
                    replay.read,
                    "skipped",
                    replay.skipped));
            plan.steps.stream()
                    .filter(step -> step.flow.upstream.contains(source.flow) && ReplayProof.waitsForEventTime(step))
                    .forEach(step -> timed.add(step.node.getOperatorName()));
        }
        List<String> lacks = new ArrayList<>();
        plan.lacks.forEach((table, lost) -> lacks.add(plan.inserts.get(table).table + " was replayed without " + lost));
        return Map.of("id", newest.id, "began", newest.began, "sources", described, "timed", timed, "lacks", lacks);
    }
}
