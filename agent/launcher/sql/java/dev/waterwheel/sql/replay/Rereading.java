package dev.waterwheel.sql.replay;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.FROM_EARLIEST;
import static dev.waterwheel.internals.ConnectorMembers.FROM_TIMESTAMP;
import static dev.waterwheel.internals.ConnectorMembers.STARTING_OFFSETS;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_FACTORY;
import static dev.waterwheel.internals.GraphMembers.REPLAYED_SOURCE;
import static dev.waterwheel.internals.GraphMembers.SOURCE_WATERMARKS;

import dev.waterwheel.sql.connectors.HeldAssigner;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.files.ReplayedFiles;
import dev.waterwheel.sql.connectors.kafka.Account;
import dev.waterwheel.sql.connectors.kafka.KafkaPast;
import dev.waterwheel.sql.connectors.kafka.ReplayedTopics;
import dev.waterwheel.sql.plan.Beginning;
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
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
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

    /** If a snapshot shows that all topics are replayed, this moves their accounts into its plan. Their sources are then Flink's own again. */
    public static void close(Plan plan, Snapshot snapshot) throws IOException {
        Map<Plan.Step, List<Account>> open = new HashMap<>();
        for (Plan.Operator operator : plan.operators) {
            Plan.Step source = operator.step < 0 ? null : plan.steps.get(operator.step);
            if (source != null && source.replay != null && !source.replay.ranges.isEmpty()) {
                List<Account> closed = open.computeIfAbsent(source, step -> new ArrayList<>());
                snapshot.splitsOf(operator.id).stream()
                        .map(Account::behind)
                        .filter(account -> account != null && account.isClosed())
                        .forEach(closed::add);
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
            String lost = Past.count(source.replay.skipped, "record") + " of " + source.label
                    + " (Kafka deleted them during the replay)";
            for (String table : source.replay.skipped > 0 ? source.tables : Set.<String>of()) {
                plan.lacks.merge(table, lost, (earlier, more) -> earlier + ", and " + more);
            }
        });
    }

    /** Each start does this. A source that has a position in its state continues from there. */
    public static void rewind(Plan plan, StreamGraph graph) throws IOException {
        List<Plan.Step> sources =
                plan.steps.stream().filter(step -> step.replay != null).collect(Collectors.toList());
        if (sources.isEmpty()) {
            return;
        }
        sources.stream().filter(source -> source.replay.read < 0).forEach(Rereading::rewind);
        Beginning newest = Collections.max(sources, Comparator.comparingLong(source -> source.replay.began)).replay;
        sources.removeIf(source -> !source.replay.id.equals(newest.id));
        Map<String, String> parameters = new HashMap<>(
                graph.getExecutionConfig().getGlobalJobParameters().toMap());
        parameters.put(PARAMETER, PlanStore.JSON.writeValueAsString(describe(plan, newest, sources)));
        graph.getExecutionConfig().setGlobalJobParameters(Configuration.fromMap(parameters));
    }

    private static void rewind(Plan.Step source) {
        Beginning replay = source.replay;
        Object operator = source.node.getOperatorFactory();
        if (source.shape.equals("kafka")) {
            startOver(REPLAYED_SOURCE.get(operator), source);
        }
        boolean holds = replay.holdsEventTime && source.assigners != null;
        if (!replay.ranges.isEmpty()) {
            ReplayedTopics topics = new ReplayedTopics(REPLAYED_SOURCE.get(operator), replay.ranges);
            REPLAYED_SOURCE.set(operator, topics);
            if (holds) {
                SOURCE_WATERMARKS.set(operator, topics.held(SOURCE_WATERMARKS.get(operator)));
            }
        } else if (replay.newestFile >= 0 && REPLAYED_SOURCE.isExpectedIn(operator)) {
            REPLAYED_SOURCE.set(operator, new ReplayedFiles(REPLAYED_SOURCE.get(operator), replay.newestFile));
        }
        for (StreamNode assigner : holds ? source.assigners : List.<StreamNode>of()) {
            OPERATOR_FACTORY.set(assigner, new HeldAssigner(OPERATOR_FACTORY.get(assigner)));
        }
    }

    /** A replay reads just where retention deletes. Flink would then jump to the end or fail, as the table's own start implies. */
    private static void startOver(Object kafka, Plan.Step source) {
        CONSUMER_SETTINGS.<Properties>get(kafka).setProperty("auto.offset.reset", "earliest");
        Class<?> initializers = FROM_EARLIEST.ownerIn(kafka.getClass().getClassLoader());
        if (source.replay.since >= 0) {
            STARTING_OFFSETS.set(kafka, FROM_TIMESTAMP.call(initializers, source.replay.since));
        } else if (!KafkaPast.namesItsStart(source.options)) {
            STARTING_OFFSETS.set(kafka, FROM_EARLIEST.call(initializers));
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
                    !replay.ranges.isEmpty() || replay.newestFile >= 0,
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
        plan.lacks.forEach((table, lost) -> lacks.add(plan.inserts.get(table).table + " lacks " + lost));
        return Map.of("id", newest.id, "began", newest.began, "sources", described, "timed", timed, "lacks", lacks);
    }
}
