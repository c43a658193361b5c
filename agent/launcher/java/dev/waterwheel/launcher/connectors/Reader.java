package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.input.RunPast;
import dev.waterwheel.launcher.input.SourcePast;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.flink.streaming.api.graph.StreamNode;

/** One {@link MovableSource} of a job that starts, with its past. */
final class Reader {
    final StreamNode node;
    final MovableSource source;

    /** See {@link SourceNames}. */
    final String name;

    final String prefix;

    SourcePast past = new SourcePast();

    /** Of its state in the snapshot; null: it starts without a position. */
    String savedId;

    private final Function<String, Map<String, Long>> positionsById;
    private final Set<String> confirmed = new HashSet<>();

    Reader(StreamNode node, SourceNames names, Function<String, Map<String, Long>> positionsById) {
        this.node = node;
        this.positionsById = positionsById;
        source = names.sources.get(node);
        name = names.nameOf(node);
        prefix = names.prefixOf(node);
    }

    String title() {
        return SourceNames.titleOf(node);
    }

    /** Reads the snapshot when it is first called. */
    Map<String, Long> readPositions() {
        return savedId == null ? Map.of() : positionsById.apply(savedId);
    }

    /** It is empty for a source with a pattern that has not saved. */
    Set<String> findTopics() {
        Set<String> topics = new TreeSet<>(source.listTopics());
        readPositions().keySet().forEach(key -> topics.add(Records.topicOf(key)));
        return topics;
    }

    static Set<String> findTopicsOf(List<Reader> readers) {
        Set<String> topics = new TreeSet<>();
        readers.forEach(reader -> topics.addAll(reader.findTopics()));
        return topics;
    }

    boolean mayRead(String topic) {
        return source.listTopics().contains(topic)
                || findTopics().isEmpty()
                || findTopics().contains(topic);
    }

    /** For people. */
    String describe() {
        return name + (findTopics().isEmpty() ? "" : " " + findTopics());
    }

    /** Asks once whether these are still the topics that its past speaks of. */
    void confirm(Set<String> topics) {
        Set<String> open = new TreeSet<>(topics);
        open.removeAll(confirmed);
        if (confirmed.addAll(open)) {
            past.confirm(source.askTopicIds(open));
        }
    }

    /** Skips what the earlier readers of its table have left out. Takes the titles of all sources of the job. */
    void takeSkips(RunPast earlier, Set<String> titles, Function<SourcePast, Records> which) {
        for (SourcePast other : earlier.findReadersOf(title(), titles)) {
            Records records = which.apply(other);
            if (past.skipped.containsAll(records)) { // the job is down while its start asks for the ids of topics
                continue;
            }
            Set<String> topics = records.topics();
            if (!source.listTopics().isEmpty()) {
                topics.retainAll(source.listTopics());
            }
            confirm(topics);
            past.takeSkips(other, records, topics);
        }
    }

    /** The skipped records that can come in this run. */
    Records findSkipsAhead() {
        return past.skipped.isEmpty() ? past.skipped : past.skipped.aheadOf(readPositions());
    }
}
