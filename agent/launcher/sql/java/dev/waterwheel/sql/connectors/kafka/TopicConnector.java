package dev.waterwheel.sql.connectors.kafka;

import static java.util.Map.entry;

import dev.waterwheel.sql.connectors.Beginning;
import dev.waterwheel.sql.connectors.Identity;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Tally;
import dev.waterwheel.sql.connectors.Trait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What holds for both connectors of Kafka. */
abstract class TopicConnector extends NamedConnector implements SourceConnector, SinkConnector {
    private static final String BROKERS = "properties\\.bootstrap\\.servers";
    private static final String RESET = "properties\\.auto\\.offset\\.reset";
    private static final String ISOLATION = "properties\\.isolation\\.level";
    private static final String OF_CLIENT =
            "properties\\.((sasl|security|client|group|compression|buffer|connections|metadata|metrics?|reconnect)\\..*"
                    + "|acks|linger\\.ms|enable\\.idempotence|max\\.(block|in\\.flight)\\..*)|" + RESET;

    TopicConnector(String name, Trait... more) {
        super(
                name,
                KafkaServer.KAFKA,
                Stream.concat(
                                Stream.of(more),
                                Stream.of(
                                        Trait.PLANS_ALONE,
                                        Trait.QUIET_FACTORY,
                                        Trait.COPIES_ROWS,
                                        Trait.TWO_READERS,
                                        Trait.SHARED_POSITION,
                                        Trait.NO_LOOKUPS))
                        .toArray(Trait[]::new));
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.ofEntries(
                entry(OptionRole.LOGIN_OR_SPEED, OF_CLIENT),
                entry(OptionRole.WRITING, "sink\\.(transactional-id-prefix|transaction-naming-strategy)"),
                entry(OptionRole.READING, "properties\\.(fetch|max|enable|auto|allow|check|receive|send)\\..*"),
                entry(OptionRole.NOT_OF_WRITTEN_ROWS, ISOLATION),
                entry(OptionRole.LATER_ROWS, ISOLATION + "|" + RESET),
                entry(OptionRole.CHOOSES_ROWS, RESET),
                entry(OptionRole.LOST_POSITION, RESET),
                entry(OptionRole.LOCATION, "topics?"),
                entry(OptionRole.DESTINATION, "topic|" + BROKERS),
                entry(OptionRole.SERVER, BROKERS),
                entry(OptionRole.ADDRESS, BROKERS),
                entry(OptionRole.PARTS, "topic"),
                entry(OptionRole.PATTERN_OF_PARTS, "topic-pattern"),
                entry(OptionRole.FREE_TEXT, "properties\\..*|topic"));
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new KafkaServer(options);
    }

    @Override
    public Identity askIdentity(Map<String, String> options, Duration limit) {
        return KafkaIdentity.ask(options, limit);
    }

    @Override
    public Past askPast(Reading reading) throws Exception {
        return KafkaPast.ask(reading);
    }

    @Override
    public void rewind(Object operator, Map<String, String> options, Beginning beginning, boolean holdsEventTime) {
        if (!beginning.ranges.isEmpty()) {
            ReplayedTopics.install(operator, beginning.ranges, holdsEventTime);
        }
    }

    @Override
    public List<Tally> countReplayed(List<byte[]> splits) {
        return splits.stream()
                .map(Account::behind)
                .filter(account -> account != null && account.isClosed())
                .collect(Collectors.toList());
    }

    @Override
    public boolean commitsAtCheckpoints(Map<String, String> options) {
        return options.getOrDefault("sink.delivery-guarantee", "").equalsIgnoreCase("exactly-once");
    }

    @Override
    public Map<String, String> makeHarmless(Map<String, String> table) {
        Map<String, String> options = new HashMap<>(table);
        options.put("properties.enable.auto.commit", "false");
        options.put("properties.commit.offsets.on.checkpoint", "false");
        options.put("properties.allow.auto.create.topics", "false");
        return options;
    }

    /** The question has the prefix of the format's options, and the ids of schemas. */
    @Override
    public List<List<String>> askColumns(Map<String, String> options, String question, Duration limit)
            throws IOException {
        String[] words = question.split(" ");
        SchemaRegistry registry = new SchemaRegistry(options, words[0], limit);
        List<List<String>> schemas = new ArrayList<>();
        for (int i = 1; i < words.length; i++) {
            schemas.add(List.of(registry.readSchema(Long.parseLong(words[i]))));
        }
        return schemas;
    }

    @Override
    public String describeStart(Map<String, String> options) {
        return "kafka=[" + findStart(options) + "] ";
    }

    final String findStart(Map<String, String> options) {
        String byDefault = name().equals(UpsertKafkaConnector.NAME) ? "earliest-offset" : "group-offsets";
        return options.getOrDefault("scan.startup.mode", byDefault).toLowerCase(Locale.ROOT);
    }
}
