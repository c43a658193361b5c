package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.CONSUMER_SETTINGS;
import static dev.waterwheel.internals.KafkaMembers.ALL_CONFIGS;
import static dev.waterwheel.internals.KafkaMembers.ALL_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.ALL_PRODUCERS;
import static dev.waterwheel.internals.KafkaMembers.ALL_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_CONFIGS;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_PRODUCERS;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_TOPICS;
import static dev.waterwheel.internals.KafkaMembers.EARLIEST;
import static dev.waterwheel.internals.KafkaMembers.LATEST;
import static dev.waterwheel.internals.KafkaMembers.LIST_OFFSETS;
import static dev.waterwheel.internals.KafkaMembers.NEW_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.NEW_RESOURCE;
import static dev.waterwheel.internals.KafkaMembers.OFFSET;
import static dev.waterwheel.internals.KafkaMembers.OF_TOPIC;
import static dev.waterwheel.internals.KafkaMembers.PARTITIONS;
import static dev.waterwheel.internals.KafkaMembers.PARTITION_NUMBER;
import static dev.waterwheel.internals.KafkaMembers.RESOURCE_NAME;
import static dev.waterwheel.internals.KafkaMembers.SETTING;
import static dev.waterwheel.internals.KafkaMembers.SETTING_VALUE;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_ID;
import static dev.waterwheel.internals.KafkaMembers.TOPIC_NAME;

import dev.waterwheel.internals.DeclaredMethod;
import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Restore;
import dev.waterwheel.launcher.connectors.Unknown;
import dev.waterwheel.launcher.connectors.WatchedJob;
import dev.waterwheel.launcher.connectors.kafka.reading.JumpNotes;
import dev.waterwheel.launcher.input.Place;
import dev.waterwheel.launcher.tool.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.slf4j.LoggerFactory;

/** Flink's source for Kafka. It asks with the source's own login and client library. */
final class TopicSource extends AskedSource {

    /** Keeps the loading of Kafka's classes out of the job's outage. */
    private static final Duration AFTER_THE_START = Duration.ofSeconds(3);

    /** What a broker before Kafka 2.8 gives as the id of each topic. */
    static final String NO_ID = "AAAAAAAAAAAAAAAAAAAAAA";

    private static final int LOOKS_FOR_RETENTION = 10;

    /** How many idle partitions one look reads. The next looks read the others. */
    private static final int MOST_READS = 16;

    private final Properties client;
    private final Set<String> topics = new ConcurrentSkipListSet<>();

    /** Without its position, the source continues at the end of a partition. */
    private final boolean jumpsToEnd;

    private final TopicNotes notes;
    private final WatchClients clients;

    /** By topic, as last seen. Two sources can read one topic, and each has to notice a new id. */
    private final Map<String, String> ids = new ConcurrentHashMap<>();

    private final Map<String, Integer> partitionCounts = new ConcurrentHashMap<>();

    /** The topics whose id Kafka has not told since their offsets were restored, each with the number of that checkpoint. */
    private final Map<String, Long> uncompared = new ConcurrentHashMap<>();

    /** By partition: its position at the last look. */
    private final Map<String, Long> lastPositions = new HashMap<>();

    /** By partition: a position that a record is known to follow. */
    private final Map<String, Long> beforeRecord = new HashMap<>();

    /** By partition: the first offset of the last jump that was judged. */
    private final Map<String, Long> judgedJumps = new HashMap<>();

    private final String checkpoints;
    private int looks;

    TopicSource(Object source, WatchedJob job) {
        notes = job.share(TopicNotes.class, () -> new TopicNotes(job.checkpoints));
        clients = job.share(WatchClients.class, () -> new WatchClients(job.classes));
        checkpoints = job.checkpoints;
        client = clientOf(source);
        jumpsToEnd = "latest".equalsIgnoreCase(client.getProperty("auto.offset.reset", "latest"));
        topics.addAll(Subscription.listedBy(source));
    }

    /** The settings of a source, for a client that gives up in time. */
    static Properties clientOf(Object source) {
        Properties client = new Properties();
        client.putAll(CONSUMER_SETTINGS.<Properties>get(source));
        client.put("request.timeout.ms", Long.toString(PATIENCE.toMillis()));
        client.put("default.api.timeout.ms", Long.toString(PATIENCE.toMillis()));
        return client;
    }

    @Override
    public boolean isWatched() {
        return true;
    }

    @Override
    public void noteReport() {
        notes.noteReport();
    }

    @Override
    public Object positionIn(OperatorState state) throws IOException {
        Map<String, Map<Integer, Long>> positions = positions(elements(state, "SourceReaderState"));
        return positions.isEmpty() ? null : positions;
    }

    @Override
    public void ask(Restore restore, ClassLoader classes) throws Exception {
        Map<String, Map<Integer, Long>> positions = positions(elements(restore.saved, "SourceReaderState"));
        topics.addAll(positions.keySet());
        if (!jumpsToEnd && !positions.isEmpty()) { // otherwise the end or the id is wanted as the source finds it
            pause(AFTER_THE_START);
        }
        Object admin = connect(classes);
        try {
            positions.keySet().forEach(topic -> uncompared.put(topic, restore.checkpoint));
            Set<String> created = askIds(admin, restore.checkpoint);
            positions.keySet().removeAll(created);
            Gap gap = new Gap();
            List<String> unsaved = new ArrayList<>();
            for (Map.Entry<String, Map<Integer, Long>> topic : positions.entrySet()) {
                Set<Integer> partitions = topic.getValue().keySet();
                Map<Integer, Long> first = offsets(admin, topic.getKey(), partitions, EARLIEST, classes);
                Map<Integer, Long> end = offsets(admin, topic.getKey(), partitions, LATEST, classes);
                Map<Integer, Producers> producers =
                        producers(admin, topic.getKey(), deletedAmong(topic.getValue(), first), classes);
                for (int part : partitions) {
                    long at = topic.getValue().get(part);
                    gap.add(topic.getKey(), part, at, first.get(part), end.get(part));
                    long next = notes.nextRecord(keyOf(topic.getKey()), part, at);
                    gap.count(next, first.get(part), end.get(part), producers.getOrDefault(part, Producers.NOT_KNOWN));
                    if (at < end.get(part)) {
                        unsaved.add(nameRange(topic.getKey(), part, at, end.get(part)));
                    }
                }
            }
            unsaved.addAll(listUnread(admin, positions, classes));
            tell("unsaved", unsaved);
            if (created.isEmpty()) {
                tellOf(gap);
            }
            tryRetention(admin, classes);
            if (restore.saved == null && past != null && past.source.began.isEmpty()) {
                noteBeginning(admin, classes);
            }
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    /** A topic that does not exist yet has lost nothing, so a failure leaves no question open. */
    private void noteBeginning(Object admin, ClassLoader classes) {
        try {
            if (sumOffsets(admin, EARLIEST, classes) > 0) {
                past.noteBeginningAfterRetention();
                tellPast();
            }
        } catch (Exception e) {
            logSilence(e);
        }
    }

    @Override
    public boolean owesNote() {
        return !ids.keySet().containsAll(topics);
    }

    @Override
    public void noteBeforeStop(long checkpoint, ClassLoader classes) {
        Object admin = connect(classes);
        try {
            askIds(admin, checkpoint);
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    /** The ranges of the partitions without a saved position. A job can fail at the first records that it ever reads. */
    private List<String> listUnread(Object admin, Map<String, Map<Integer, Long>> positions, ClassLoader classes)
            throws Exception {
        List<String> ranges = new ArrayList<>();
        for (Map.Entry<String, Integer> topic : new TreeMap<>(partitionCounts).entrySet()) {
            Set<Integer> unread = IntStream.range(0, topic.getValue()).boxed().collect(Collectors.toSet());
            unread.removeAll(positions.getOrDefault(topic.getKey(), Map.of()).keySet());
            if (!unread.isEmpty()) {
                Map<Integer, Long> first = offsets(admin, topic.getKey(), unread, EARLIEST, classes);
                Map<Integer, Long> end = offsets(admin, topic.getKey(), unread, LATEST, classes);
                unread.stream()
                        .filter(part -> first.get(part) < end.get(part))
                        .forEach(part -> ranges.add(nameRange(topic.getKey(), part, first.get(part), end.get(part))));
            }
        }
        return ranges;
    }

    static String nameRange(String topic, int partition, long from, long end) {
        return "topic " + topic + ", partition " + partition + ", offsets " + from + " to " + (end - 1);
    }

    private void tellOf(Gap gap) {
        String origin = String.join(", ", gap.topics);
        long further = jumpsToEnd ? gap.left : 0;
        if (gap.isShorter && !gap.hasRecord) {
            tellLostPosition("ShorterTopic", origin, gap.positions, 0, further);
        } else if (gap.hasRecord || further > 0) {
            tellLostPosition("Retention", origin, gap.positions, gap.deleted, further);
        } else if (gap.deleted > 0) {
            tellSuspicion("FewOffsets", origin, gap.positions, gap.deleted);
        }
    }

    @Override
    public void look(OperatorState newest, long checkpoint) throws Exception {
        Object admin = clients.admin(client);
        askIds(admin, checkpoint);
        if (++looks % LOOKS_FOR_RETENTION == 0) {
            tryRetention(admin, clients.classes);
        }
        for (Map.Entry<String, Map<Integer, Long>> topic :
                positions(elements(newest, "SourceReaderState")).entrySet()) {
            topics.add(topic.getKey());
            noteEmptyOffsets(topic.getKey(), idleAmong(topic.getKey(), topic.getValue()));
        }
        notes.save();
        if (past != null && !past.source.behind.isEmpty()) {
            judgeJumps(admin);
        }
    }

    /** Tells where retention has overtaken a source that was moved back. Each jump is judged once, soon after it. */
    private void judgeJumps(Object admin) throws Exception {
        Map<String, long[]> jumps = new JumpNotes(checkpoints, past.source.id).read();
        jumps.entrySet().removeIf(jump -> Objects.equals(judgedJumps.get(jump.getKey()), jump.getValue()[0]));
        Gap gap = new Gap();
        for (Map.Entry<String, long[]> jump : jumps.entrySet()) {
            Place place = new Place(jump.getKey() + ":0");
            long first = offsets(admin, place.topic, Set.of(place.partition), EARLIEST, clients.classes)
                    .get(place.partition);
            gap.addJump(place.topic, place.partition, jump.getValue()[0], jump.getValue()[1], first);
        }
        jumps.forEach((key, jump) -> judgedJumps.put(key, jump[0]));
        if (gap.hasRecord) {
            tellGap("Retention", String.join(", ", gap.topics), gap.positions, gap.deleted, 0);
        } else if (gap.deleted > 0) {
            tellSuspicion("FewOffsets", String.join(", ", gap.topics), gap.positions, gap.deleted);
        }
    }

    /** Tells and returns the topics that were created again: since the last question, or since their restored offsets were saved. */
    private Set<String> askIds(Object admin, long checkpoint) {
        Map<String, String> created = new TreeMap<>();
        boolean isKnown = true;
        try {
            for (Object described : await(ALL_TOPICS.call(DESCRIBE_TOPICS.call(admin, new ArrayList<>(topics))))
                    .values()) {
                String topic = TOPIC_NAME.call(described);
                partitionCounts.put(topic, PARTITIONS.<List<?>>call(described).size());
                String id = Objects.toString(TOPIC_ID.<Object>call(described), NO_ID);
                if (id.equals(NO_ID)) {
                    isKnown = false;
                    continue;
                }
                boolean isOfEarlier = notes.noteId(keyOf(topic), id, uncompared.getOrDefault(topic, checkpoint));
                boolean isRestoredFromEarlier = uncompared.remove(topic) != null && isOfEarlier;
                String before = ids.put(topic, id);
                if (isRestoredFromEarlier || before != null && !before.equals(id)) {
                    created.put(topic, id);
                    tellGap("NewTopic", String.join(", ", created.keySet()), created, 0, 0);
                }
            }
            notes.save();
        } catch (Exception e) {
            logSilence(e);
            isKnown = false;
        }
        tellUnknown(Unknown.NO_TOPIC_ID, !isKnown);
        return created.keySet();
    }

    /** A mirror of a topic has another id, and may have the same offsets. */
    private String keyOf(String topic) {
        return Digest.of(client.get("bootstrap.servers"), topic);
    }

    /** The positions that are as at the last look, unless a record is known to follow. */
    private Map<Integer, Long> idleAmong(String topic, Map<Integer, Long> positions) {
        Map<Integer, Long> idle = new TreeMap<>();
        positions.forEach((number, position) -> {
            String partition = topic + "-" + number;
            if (position.equals(lastPositions.put(partition, position))
                    && !position.equals(beforeRecord.get(partition))) {
                idle.put(number, position);
            }
        });
        return idle;
    }

    /** Notes the markers and aborted records after some positions, while Kafka still has them. */
    private void noteEmptyOffsets(String topic, Map<Integer, Long> idle) throws Exception {
        if (idle.isEmpty()) {
            return;
        }
        Map<Integer, Long> first = offsets(clients.admin(client), topic, idle.keySet(), EARLIEST, clients.classes);
        Map<Integer, Long> end = offsets(clients.admin(client), topic, idle.keySet(), LATEST, clients.classes);
        int reads = 0;
        for (int number : idle.keySet()) {
            long from = notes.nextRecord(keyOf(topic), number, idle.get(number));
            boolean exists = first.get(number) <= from && from < end.get(number);
            boolean isOneDeletedOffset = from < first.get(number) && from == end.get(number) - 1;
            if (isOneDeletedOffset && endsWithMarker(topic, number)) {
                notes.noteEmpty(keyOf(topic), number, idle.get(number), end.get(number));
            }
            if (!exists || ++reads > MOST_READS) {
                continue;
            }
            long next = clients.nextRecord(client, topic, number, from, end.get(number));
            if (next > from) {
                notes.noteEmpty(keyOf(topic), number, idle.get(number), next);
                LoggerFactory.getLogger(TopicSource.class)
                        .info("Offsets {} to {} of {}-{} hold no record", from, next - 1, topic, number);
            } else {
                beforeRecord.put(topic + "-" + number, idle.get(number));
            }
        }
    }

    /** A broker forgets the producers of deleted offsets when it restarts. */
    private boolean endsWithMarker(String topic, int partition) throws Exception {
        return producers(clients.admin(client), topic, Set.of(partition), clients.classes)
                .getOrDefault(partition, Producers.NOT_KNOWN)
                .haveAllEnded();
    }

    private static Set<Integer> deletedAmong(Map<Integer, Long> positions, Map<Integer, Long> first) {
        return positions.keySet().stream()
                .filter(number -> positions.get(number) < first.get(number))
                .collect(Collectors.toSet());
    }

    /** Empty if Kafka does not tell them. */
    private Map<Integer, Producers> producers(
            Object admin, String topic, Set<Integer> partitions, ClassLoader classes) {
        List<Object> asked = new ArrayList<>();
        partitions.forEach(number -> asked.add(NEW_PARTITION.call(NEW_PARTITION.ownerIn(classes), topic, number)));
        Map<Integer, Producers> all = new HashMap<>();
        try {
            await(ALL_PRODUCERS.call(DESCRIBE_PRODUCERS.call(admin, asked)))
                    .forEach((partition, described) ->
                            all.put(PARTITION_NUMBER.call(partition), Producers.of(described)));
        } catch (Exception e) {
            logSilence(e);
        }
        return all;
    }

    /** The sum of the end offsets of its partitions. It grows by one with each record that is written. */
    long end(ClassLoader classes) throws Exception {
        Object admin = connect(classes);
        try {
            return sumOffsets(admin, LATEST, classes);
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    private long sumOffsets(Object admin, DeclaredMethod which, ClassLoader classes) throws Exception {
        long sum = 0;
        Object described = ALL_TOPICS.call(DESCRIBE_TOPICS.call(admin, new ArrayList<>(topics)));
        for (Object topic : await(described).values()) {
            int count = ((List<?>) PARTITIONS.call(topic)).size();
            Set<Integer> partitions = IntStream.range(0, count).boxed().collect(Collectors.toSet());
            for (long offset : offsets(admin, TOPIC_NAME.call(topic), partitions, which, classes)
                    .values()) {
                sum += offset;
            }
        }
        return sum;
    }

    private Object connect(ClassLoader classes) {
        return CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), client);
    }

    /** What the partitions lack in which a saved position no longer exists. */
    static final class Gap {
        final Set<String> topics = new TreeSet<>();
        final List<String> positions = new ArrayList<>();
        /** Offsets that may have held a record. */
        long deleted;
        /** Whether they are more than markers of transactions explain. */
        boolean hasRecord;

        boolean isShorter;
        /** Records that these partitions still have. */
        long left;

        void add(String topic, int partition, long saved, long first, long end) {
            if (saved < first || saved > end) {
                topics.add(topic);
                positions.add(topic + "-" + partition + "@" + saved);
                isShorter |= saved > end;
                left += end - first;
            }
        }

        /** A jump that ends at or after the oldest record was made by retention. Other deleted ones can have been markers. */
        void addJump(String topic, int partition, long from, long until, long first) {
            if (from < first) {
                topics.add(topic);
                positions.add(topic + "-" + partition + "@" + from);
                deleted += Math.min(first, until) - from;
                hasRecord |= first <= until;
            }
        }

        /** Counts the deleted offsets of a partition, from the next one that may have held a record. */
        void count(long next, long first, long end, Producers producers) {
            boolean isLastMarker = next == end - 1 && producers.haveAllEnded();
            if (next < first && !isLastMarker) {
                deleted += first - next;
                hasRecord |= first - next > producers.mostMarkers();
            }
        }
    }

    /** The next offsets by topic and partition. A split that has read nothing yet may have a negative mark in its place. */
    static Map<String, Map<Integer, Long>> positions(List<ByteBuffer> splits) throws IOException {
        Map<String, Map<Integer, Long>> all = new TreeMap<>();
        for (ByteBuffer split : splits) {
            if (split.getInt() != 0 || split.getInt() != split.remaining()) {
                throw new IOException("the splits have a format that is not known");
            }
            byte[] topic = new byte[split.getShort()];
            int partition = split.get(topic).getInt();
            long offset = split.getLong();
            if (offset >= 0) {
                all.computeIfAbsent(new String(topic, StandardCharsets.UTF_8), name -> new TreeMap<>())
                        .put(partition, offset);
            }
        }
        return all;
    }

    private Map<Integer, Long> offsets(
            Object admin, String topic, Set<Integer> partitions, DeclaredMethod which, ClassLoader classes)
            throws Exception {
        Class<?> partition = NEW_PARTITION.ownerIn(classes);
        Object spec = which.call(which.ownerIn(classes));
        Map<Object, Object> asked = new HashMap<>();
        for (int number : partitions) {
            asked.put(NEW_PARTITION.call(partition, topic, number), spec);
        }
        Map<Integer, Long> all = new HashMap<>();
        for (Map.Entry<?, ?> one :
                await(ALL_OFFSETS.call(LIST_OFFSETS.call(admin, asked))).entrySet()) {
            all.put(PARTITION_NUMBER.call(one.getKey()), OFFSET.call(one.getValue()));
        }
        return all;
    }

    /** A consumer needs no right to the settings of its topics, so the other answers count without this one. */
    private void tryRetention(Object admin, ClassLoader classes) {
        try {
            askRetention(admin, classes);
            tellUnknown(Unknown.NO_RETENTION, false);
        } catch (Exception e) {
            logSilence(e);
            tellUnknown(Unknown.NO_RETENTION, !facts().containsKey("retention"));
        }
    }

    /** Tells the topic that keeps its records for the shortest time. */
    private void askRetention(Object admin, ClassLoader classes) throws Exception {
        Object kind = OF_TOPIC.get(OF_TOPIC.ownerIn(classes));
        List<Object> asked = new ArrayList<>();
        for (String topic : topics) {
            asked.add(NEW_RESOURCE.call(NEW_RESOURCE.ownerIn(classes), kind, topic));
        }
        long shortest = Long.MAX_VALUE;
        for (Map.Entry<?, ?> topic :
                await(ALL_CONFIGS.call(DESCRIBE_CONFIGS.call(admin, asked))).entrySet()) {
            long retention = Long.parseLong(setting(topic.getValue(), "retention.ms"));
            boolean deletes = setting(topic.getValue(), "cleanup.policy").contains("delete") && retention > 0;
            if (deletes && retention < shortest) {
                shortest = retention;
                tell("retention", Map.of("topic", RESOURCE_NAME.<String>call(topic.getKey()), "millis", retention));
            }
        }
        if (shortest == Long.MAX_VALUE) {
            tell("retention", Map.of());
        }
    }

    private static String setting(Object settings, String name) {
        return SETTING_VALUE.call(SETTING.call(settings, name));
    }

    private static Map<?, ?> await(Object future) throws Exception {
        return (Map<?, ?>) ((Future<?>) future).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }
}
