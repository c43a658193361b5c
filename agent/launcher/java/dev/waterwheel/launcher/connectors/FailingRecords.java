package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.probe.StepChain;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.util.Collector;
import org.apache.flink.util.TemporaryClassLoaderContext;
import org.apache.flink.util.function.ThrowingConsumer;

/**
 * Finds the records after a job's snapshot that are proven to fail, and changes nothing. It gives each record to the job's own format
 * and to its steps without state. A record is listed only if it fails twice there, and not because of another system.
 */
public final class FailingRecords {
    /** For all sources together. */
    private static final Duration SEARCH_TAKES = Duration.ofSeconds(60);

    private static final int MOST_RANGES = 8;
    private static final int LONGEST_EXAMPLE = 200;

    private final RecordSteps steps;
    private final int most;

    /** By the prefixes of their places. It has no more than {@link #most} records. */
    private final Map<String, Records> found = new TreeMap<>();

    /** By the class of the error, and by what has thrown it. */
    private final Map<String, Group> groups = new LinkedHashMap<>();

    private final List<String> unread = new ArrayList<>();
    private long read;
    private long failing;

    /** The records with one error. */
    private static final class Group {
        String first;
        long count;
    }

    FailingRecords(StreamGraph graph, int most) {
        steps = new RecordSteps(graph);
        this.most = most;
    }

    /** Answers as {@link Seek#check} does, with the places to skip. It refuses if no record fails, or more than the most. */
    public static Map<String, Object> find(JobInput input, int most, ClassLoader classes) throws SeekRefused {
        if (input.readers.isEmpty()) {
            throw new SeekRefused("only the records of Flink's KafkaSource can be searched, and the job has none");
        }
        FailingRecords search = new FailingRecords(input.graph, most);
        for (Reader reader : input.readers) {
            Instant deadline = Instant.now().plus(SEARCH_TAKES.dividedBy(input.readers.size()));
            try (TemporaryClassLoaderContext ignored = TemporaryClassLoaderContext.of(classes);
                    StepChain chain = new StepChain(input.graph, reader.node, RecordSteps::isStepOfSql, classes)) {
                search.readAll(reader, chain, deadline);
            } catch (SeekRefused e) {
                throw e;
            } catch (Exception | LinkageError e) { // only its class: a message can repeat a part of the login
                throw new SeekRefused("the records of source " + reader.title() + " cannot be tried in a check ("
                        + findRoot(e).getClass().getSimpleName() + "). Skip single records with --skip");
            }
        }
        return search.answer();
    }

    private void readAll(Reader reader, StepChain chain, Instant deadline) throws Exception {
        if (reader.findTopics().isEmpty()) {
            unread.add("source " + reader.title() + ", which has a pattern and has saved no position");
            return;
        }
        MovableSource.Visitor visitor = (topic, partition, offset, timestamp, decoding) -> {
            if (!reader.past.skipped.contains(topic, partition, offset)) {
                tryRecord(chain, decoding, timestamp)
                        .ifPresent(error -> add(reader.prefix, reader.title(), topic, partition, offset, error));
            }
        };
        unread.addAll(reader.source.readRecords(
                reader.findTopics(), reader.readPositions(), chain.describeTask(), deadline, visitor));
    }

    /** Returns the error that the record is proven to cause. Throws one that could pass. */
    Optional<Exception> tryRecord(
            StepChain chain, ThrowingConsumer<Collector<Object>, Exception> decoding, long timestamp) throws Exception {
        read++;
        boolean hasFailed = false;
        while (true) {
            try {
                chain.feed(decoding, timestamp);
                return Optional.empty();
            } catch (Exception e) {
                if (RecordSteps.isOfSurroundings(e)) {
                    throw e;
                } else if (hasFailed) {
                    return Optional.of(e);
                }
                hasFailed = true;
            }
        }
    }

    /** A table can have several readers, and each finds its records. */
    void add(String prefix, String source, String topic, int partition, long offset, Exception error) {
        Records ofSource = found.computeIfAbsent(prefix, any -> new Records());
        if (ofSource.contains(topic, partition, offset)) {
            return;
        }
        Throwable root = findRoot(error);
        String kind = root.getClass().getSimpleName() + " in " + nameThrower(error, source);
        Group group = groups.computeIfAbsent(kind, any -> new Group());
        if (group.count == 0) {
            String message = Objects.toString(root.getMessage(), "no message");
            group.first = prefix + Records.keyOf(topic, partition) + ":" + offset
                    + String.format(": %." + LONGEST_EXAMPLE + "s", message);
        }
        group.count++;
        failing++;
        if (failing <= most) {
            ofSource.add(topic, partition, offset);
        }
    }

    private String nameThrower(Exception error, String source) {
        String lines = steps.findLines(error);
        if (!lines.isEmpty()) {
            return "line " + lines.replace(",", " or ") + " of spec.sql";
        }
        boolean isOfStep = RecordSteps.listCauses(error).stream().anyMatch(StepChain.StepFailed.class::isInstance);
        return (isOfStep ? "a step behind table " : "the format of table ") + source;
    }

    Map<String, Object> answer() throws SeekRefused {
        String sum = String.format(Locale.ROOT, "%,d of the %,d records after the newest snapshot fail", failing, read);
        if (failing == 0) {
            throw new SeekRefused(sum + " in a format or in an expression. " + describeLimits());
        }
        if (failing > most) {
            String errors = groups.entrySet().stream()
                    .map(group -> group.getValue().count + " with " + group.getKey())
                    .collect(Collectors.joining(", "));
            throw new SeekRefused(sum + ", and --at-most is " + most + ". Nothing is skipped. Correct the job, or raise"
                    + " that bound. The errors: " + errors);
        }
        List<String> lines = new ArrayList<>(List.of(sum));
        groups.forEach((kind, group) -> lines.add(group.count + " with " + kind + ". The first is " + group.first));
        lines.add(describeLimits());
        return Map.of("statements", lines, "seek", spellPlaces());
    }

    private String describeLimits() {
        String limits = "Sinks, and all from the first step with state on, were not tried";
        if (unread.isEmpty()) {
            return limits;
        }
        String more = unread.size() > MOST_RANGES ? "; and " + (unread.size() - MOST_RANGES) + " more" : "";
        return limits + ". The search has " + SEARCH_TAKES.toSeconds() + " seconds, and has not read: "
                + String.join("; ", unread.subList(0, Math.min(unread.size(), MOST_RANGES))) + more;
    }

    private String spellPlaces() {
        return found.entrySet().stream()
                .map(source -> source.getValue().toText(source.getKey()))
                .filter(places -> !places.isEmpty())
                .collect(Collectors.joining(","));
    }

    private static Throwable findRoot(Throwable failure) {
        List<Throwable> causes = RecordSteps.listCauses(failure);
        return causes.get(causes.size() - 1);
    }
}
