package dev.waterwheel.sql;

import static dev.waterwheel.internals.ConnectorMembers.FROM_EARLIEST;
import static dev.waterwheel.internals.ConnectorMembers.FROM_TIMESTAMP;
import static dev.waterwheel.internals.ConnectorMembers.STARTING_OFFSETS;
import static dev.waterwheel.internals.GraphMembers.REPLAYED_SOURCE;

import dev.waterwheel.sql.tree.Option;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.flink.api.common.ExecutionConfig;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;

/** Carries a {@link Replay} out at the sources: asks how far back they reach, and tells them where to begin. */
final class Rereading {
    /** The agent reads this parameter of the job to show the progress. */
    private static final String PARAMETER = "waterwheel.replay";

    private static final Duration IN_A_CHECK = Duration.ofSeconds(15);
    /** The job is down while a start waits. */
    private static final Duration AT_A_START = Duration.ofSeconds(3);

    private Rereading() {}

    /** What the owner has to know beforehand, in sentences. Takes {@link Replay.Beginning#since}. */
    static List<String> notes(Replay replay, Plan plan, long since) {
        List<String> notes = new ArrayList<>();
        replay.sources.forEach(number -> notes.add(reach(plan.steps.get(number), since)));
        List<String> sinks = new ArrayList<>();
        replay.tables.forEach(table -> sinks.add(plan.inserts.get(table).table));
        notes.add("Until the job has caught up, readers of " + String.join(", ", sinks)
                + " see values go back and rise again. Keys that the replay does not write stay as they are");
        return notes;
    }

    private static String reach(Plan.Step source, long since) {
        String connector = source.options.getOrDefault("connector", "");
        String whole = since >= 0 && !takesATime(source) ? ", whatever time is given" : "";
        if (connector.endsWith("-cdc")) {
            return source.label + " reads its whole table again" + whole
                    + ". A row that is deleted between the stop and that read stays in the sink";
        } else if (!source.options.containsKey(Option.BROKERS)) {
            return source.label + " reads all "
                    + (connector.equals("filesystem") ? "files that its directory has now" : "its rows") + whole;
        } else if (since < 0 && namesItsStart(source)) {
            return source.label + " reads again from where its 'scan.startup.mode' says";
        }
        KafkaReach reach = KafkaReach.ask(source.options, takesATime(source) ? since : -1, IN_A_CHECK);
        if (reach == null) {
            return "Kafka did not tell how far back " + source.label + " reaches";
        }
        String oldest = reach.oldest < 0 ? " has no records" : " reaches back to " + moment(reach.oldest);
        return source.label
                + oldest
                + String.format(Locale.ROOT, ". The replay reads about %,d records", reach.records)
                + (since >= 0 && whole.isEmpty() ? ", from " + moment(since) + " on" : whole)
                + (reach.deleted == 0
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                ". Kafka has deleted %,d older ones, which the results will lack",
                                reach.deleted));
    }

    private static String moment(long millis) {
        return Instant.ofEpochMilli(millis)
                .truncatedTo(ChronoUnit.SECONDS)
                .toString()
                .replace('T', ' ');
    }

    /** Changing rows are read whole: otherwise a row would be taken back that was never read. */
    private static boolean takesATime(Plan.Step source) {
        return "kafka".equals(source.options.get("connector")) && !source.flow.changing;
    }

    /** A fresh run would begin there too. */
    private static boolean namesItsStart(Plan.Step source) {
        return source.options.getOrDefault("scan.startup.mode", "").matches("(?i)timestamp|specific-offsets");
    }

    /** Notes in the plan that the sources of a replay begin now. */
    static void begin(Replay replay, Plan plan, Consent consent) {
        long now = System.currentTimeMillis();
        for (int number : replay.sources) {
            Plan.Step source = plan.steps.get(number);
            source.replay = new Replay.Beginning();
            source.replay.id = consent.change;
            source.replay.began = now;
            source.replay.since = takesATime(source) ? consent.since : -1;
            if (source.options.containsKey(Option.BROKERS) && (source.replay.since >= 0 || !namesItsStart(source))) {
                KafkaReach reach = KafkaReach.ask(source.options, source.replay.since, AT_A_START);
                source.replay.records = reach == null ? -1 : reach.records;
            }
        }
    }

    /** Each start does this. A source that has a position in its state takes no notice of it. */
    static void rewind(Operators operators, StreamGraph graph) throws IOException {
        List<Plan.Step> steps = operators.plan.steps;
        Replay.Beginning newest = steps.stream()
                .filter(step -> step.replay != null)
                .map(step -> step.replay)
                .max(Comparator.comparingLong(beginning -> beginning.began))
                .orElse(null);
        List<Map<String, Object>> sources = new ArrayList<>();
        for (int number = 0; number < steps.size(); number++) {
            Plan.Step source = steps.get(number);
            if (source.replay == null) {
                continue;
            }
            StreamNode node = operators.sourceOf(number);
            if ("kafka".equals(source.options.get("connector"))
                    && (source.replay.since >= 0 || !namesItsStart(source))) {
                startAt(REPLAYED_SOURCE.get(node.getOperatorFactory()), source.replay.since);
            }
            if (source.replay.id.equals(newest.id)) {
                String table = source.flow.step.table.getIdentifier().getObjectName();
                sources.add(
                        Map.of("table", table, "operator", node.getOperatorName(), "records", source.replay.records));
            }
        }
        if (newest != null) {
            tell(graph.getExecutionConfig(), Map.of("id", newest.id, "began", newest.began, "sources", sources));
        }
    }

    private static void startAt(Object kafkaSource, long since) {
        Class<?> initializers = FROM_EARLIEST.ownerIn(kafkaSource.getClass().getClassLoader());
        STARTING_OFFSETS.set(
                kafkaSource, since < 0 ? FROM_EARLIEST.call(initializers) : FROM_TIMESTAMP.call(initializers, since));
    }

    private static void tell(ExecutionConfig job, Map<String, Object> replay) throws IOException {
        Map<String, String> parameters =
                new HashMap<>(job.getGlobalJobParameters().toMap());
        parameters.put(PARAMETER, PlanStore.JSON.writeValueAsString(replay));
        job.setGlobalJobParameters(Configuration.fromMap(parameters));
    }
}
