package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.SeekRefused;
import dev.waterwheel.launcher.input.Move;
import dev.waterwheel.launcher.input.Place;
import dev.waterwheel.launcher.input.Records;
import dev.waterwheel.launcher.state.SnapshotView;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.StateRecoveryOptions;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.slf4j.LoggerFactory;

/**
 * Does to the {@link JobInput} what flink.Seek asks. After a move the job starts from a {@link SnapshotView} with other positions,
 * so its snapshot stays as it is.
 */
public final class Seek {
    public static final String OLDEST = "oldest";
    public static final String NEWEST = "newest";
    private static final String NONE = "none";

    /** "oldest", "newest", a time in milliseconds, or places with commas between them; empty: no source moves. */
    public final String to;

    /** A check is to answer with what the seek would do. */
    public final boolean isShown;

    /** A check is to find at most so many records that fail; 0: it is not. */
    public final int failing;

    /** The checkpoints of the job's last run that has saved, whose skips stay whatever it starts from; empty: none. */
    public final String newest;

    /** A table, an operator or a topic; empty: the only source that can move, or that of the places. */
    private final String source;

    /** The items of flink.Seek.Skips in the request that is open. */
    private final List<String> skips;

    /** Those of requests that are done. They count only for a state that has no past. */
    private final List<String> done;

    private final List<String> lines = new ArrayList<>();
    private final List<Move> moves = new ArrayList<>();
    private final Map<Reader, Records> skipped = new LinkedHashMap<>();

    public Seek(Configuration config) {
        source = config.getString("waterwheel.seek.source", "");
        to = config.getString("waterwheel.seek.to", "");
        isShown = config.containsKey("waterwheel.seek.show");
        failing = Integer.parseInt(config.getString("waterwheel.seek.failing", "0"));
        newest = config.getString("waterwheel.seek.newest", "");
        done = itemsOf(config.getString("waterwheel.seek.done", ""));
        List<String> all = itemsOf(config.getString("waterwheel.seek.skips", ""));
        skips = all.subList(done.size(), all.size());
    }

    private static List<String> itemsOf(String list) {
        return list.isEmpty() ? List.of() : List.of(list.split(","));
    }

    public boolean isAsked() {
        return !to.isEmpty() || !skips.isEmpty() || failing > 0;
    }

    /** Answers with what it would do, and with the {@link #to} that does just that. Throws {@link SeekRefused}. */
    public Map<String, Object> check(JobInput input) throws IOException {
        skip(input);
        if (!to.isEmpty() && (isShown || input.snapshot != null)) {
            move(input);
        } else if (isShown) {
            showSkips();
        }
        return Map.of("statements", lines, "seek", to.equals(OLDEST) ? "" : spellMoves(input));
    }

    /** Has the job start from the new positions. Throws {@link SeekRefused}. */
    public void start(JobInput input, Configuration config) throws IOException {
        skip(input);
        if (to.isEmpty()) {
            return;
        }
        move(input);
        config.set(
                StateRecoveryOptions.SAVEPOINT_PATH,
                SnapshotView.writeBeside(input.snapshot, input.readMetadata(), Digest.of(input.snapshot, lines)));
        input.graph.setSavepointRestoreSettings(SavepointRestoreSettings.fromConfiguration(config));
        LoggerFactory.getLogger(Seek.class)
                .info("The job starts from other positions than {} has: {}", input.snapshot, lines);
    }

    /** Adds the skips to the pasts of their readers. */
    public void skip(JobInput input) throws SeekRefused {
        for (String item : input.remembers ? List.<String>of() : done) {
            try {
                assign(new Place(item), input);
            } catch (SeekRefused e) {
                LoggerFactory.getLogger(Seek.class).warn("An earlier skip has ended: {}", e.getMessage());
            }
        }
        for (String item : skips) {
            if (item.equals(NONE)) {
                forget(input);
            } else {
                assign(new Place(item), input);
            }
        }
        skipped.forEach((reader, records) -> {
            reader.confirm(records.topics());
            reader.past.skipped.addAll(records);
        });
    }

    private void forget(JobInput input) {
        input.readers.stream()
                .filter(reader -> !reader.past.findLeftOut().isEmpty())
                .map(reader -> "Source " + reader.title() + " forgets its skips: "
                        + reader.past.describe(reader.prefix).get("places"))
                .distinct()
                .forEach(lines::add);
        lines.add(
                lines.isEmpty()
                        ? "The job remembers no skip"
                        : "Its state stays as it is. A replay or a seek back reads these records");
        input.forgetSkips();
    }

    /** At a start, a place that no source reads can be meant for a later job of the program. */
    private void assign(Place place, JobInput input) throws SeekRefused {
        List<Reader> readers = input.readers.stream()
                .filter(reader -> place.source.isEmpty() || reader.name.equals(place.source))
                .filter(reader -> place.topic.isEmpty() || reader.mayRead(place.topic))
                .collect(Collectors.toList());
        if (readers.isEmpty()) {
            if (isShown || !place.source.isEmpty() && !input.readers.isEmpty()) {
                throw refuseUnknown((place.source.isEmpty() ? "" : place.source + "/") + place.topic, input);
            }
            return;
        }
        Set<String> topics = place.topic.isEmpty() ? Reader.findTopicsOf(readers) : Set.of(place.topic);
        if (topics.size() != 1) {
            String read = topics.isEmpty() ? "topics by a pattern" : "the topics " + String.join(", ", topics);
            throw new SeekRefused("the job reads " + read + ", so write TOPIC:" + place);
        }
        String topic = topics.iterator().next();
        if (countServers(readers) > 1) {
            String first = "/" + topic + ":" + place.partition + ":" + place.firstOffset();
            throw new SeekRefused("the job reads topic " + topic + " at several addresses of Kafka, so write "
                    + join(readers.stream().map(reader -> reader.name + first), " or "));
        }
        readers.forEach(
                reader -> skipped.computeIfAbsent(reader, any -> new Records()).add(topic, place));
    }

    private void showSkips() throws SeekRefused {
        Map<String, List<Reader>> byName = skipped.keySet().stream()
                .collect(Collectors.groupingBy(reader -> reader.name, TreeMap::new, Collectors.toList()));
        for (List<Reader> readers : byName.values()) {
            Map<String, Long> last = new HashMap<>();
            readers.forEach(reader -> reader.readPositions().forEach((key, at) -> last.merge(key, at, Math::min)));
            Reader first = readers.get(0);
            for (String line : first.source.checkSkips(skipped.get(first), last)) {
                lines.add("Source " + first.title() + ", " + line);
            }
        }
    }

    private void move(JobInput input) throws IOException {
        List<Reader> readers = choose(input);
        Set<String> all = Reader.findTopicsOf(readers);
        for (Reader reader : readers) {
            Set<String> own = reader.findTopics();
            String places = join(Stream.of(to.split(",")).filter(item -> !isOfOthers(item, own, all)), ",");
            if (places.isEmpty()) {
                continue;
            }
            List<Move> made = reader.source.move(reader.title(), places, input.readState(reader.savedId), moves, lines);
            reader.confirm(own);
            made.forEach(reader.past::note);
            moves.addAll(made);
        }
        input.forgetPositions();
        for (Reader reader : readers) {
            long ahead = reader.findSkipsAhead().count();
            if (ahead > 0) {
                lines.add("Source " + reader.title() + " still leaves out the records that were skipped: " + ahead);
            }
        }
    }

    private static boolean isOfOthers(String item, Set<String> ownTopics, Set<String> allTopics) {
        String topic = item.contains(":") ? new Place(item).topic : "";
        return allTopics.contains(topic) && !ownTopics.contains(topic);
    }

    private List<Reader> choose(JobInput input) throws SeekRefused {
        String name = source.isEmpty() && to.contains(":") ? new Place(to.split(",")[0]).topic : source;
        List<Reader> readers = input.readers.stream()
                .filter(reader -> name.isEmpty()
                        || reader.name.equals(name)
                        || reader.title().equals(name))
                .collect(Collectors.toList());
        if (readers.isEmpty()) {
            readers = input.readers.stream()
                    .filter(reader -> reader.mayRead(name))
                    .collect(Collectors.toList());
        }
        if (readers.isEmpty()) {
            throw refuseUnknown(name, input);
        }
        boolean areSeveral = readers.stream().map(Reader::describe).distinct().count() > 1;
        if (source.isEmpty() && areSeveral || countServers(readers) > 1) {
            throw new SeekRefused("the job has several sources of Kafka. Choose one by its name with --source: "
                    + join(readers.stream().map(Reader::describe), ", "));
        }
        return readers;
    }

    private static long countServers(List<Reader> readers) {
        return readers.stream().map(reader -> reader.past.server).distinct().count();
    }

    private static SeekRefused refuseUnknown(String name, JobInput input) {
        List<String> others = input.graph.getStreamNodes().stream()
                .filter(node -> node.getInEdges().isEmpty())
                .filter(node -> input.readers.stream().noneMatch(reader -> reader.node == node))
                .map(SourceNames::titleOf)
                .sorted()
                .collect(Collectors.toList());
        if (name.isEmpty() || others.contains(name)) {
            return new SeekRefused("only Flink's KafkaSource can be moved, and this is another kind: "
                    + (name.isEmpty() ? join(others.stream(), ", ") : name));
        }
        return new SeekRefused("the job has no source or topic " + name + ". Its sources are: "
                + join(Stream.concat(input.readers.stream().map(Reader::describe), others.stream()), ", "));
    }

    /** The job reads on until it stops, so a partition that was not shown to go back gets a plus sign. */
    private String spellMoves(JobInput input) {
        boolean hasOneTopic = Reader.findTopicsOf(input.readers).size() == 1;
        Map<String, String> targets = new LinkedHashMap<>();
        for (Move move : moves) {
            String key = hasOneTopic ? move.key.substring(move.key.indexOf(':') + 1) : move.key;
            if (move.target < move.from) {
                targets.put(move.key, key + ":" + move.target);
            } else {
                targets.putIfAbsent(move.key, key + ":" + move.target + "+");
            }
        }
        return String.join(",", targets.values());
    }

    private static String join(Stream<String> words, String between) {
        return words.distinct().collect(Collectors.joining(between));
    }
}
