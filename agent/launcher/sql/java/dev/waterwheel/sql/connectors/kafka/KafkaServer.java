package dev.waterwheel.sql.connectors.kafka;

import dev.waterwheel.internals.Misfit;
import dev.waterwheel.sql.connectors.Background;
import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.UsedTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks Kafka whether it takes a login and has the topics. */
public final class KafkaServer implements Server {
    static final String KAFKA = "Kafka";
    private static final String BROKERS = "properties.bootstrap.servers";
    private static final String PROTOCOL = "properties.security.protocol";
    private static final String TOPIC = "'topic'";

    private final Map<String, String> options;

    KafkaServer(Map<String, String> options) {
        this.options = options;
    }

    @Override
    public Object connection() {
        Map<String, String> properties = KafkaAdmin.clientProperties(options);
        properties.remove("group.id");
        return properties;
    }

    /** The protocol counts: a broker does not answer in the wrong one. */
    @Override
    public Set<String> addresses() {
        String protocol = options.getOrDefault(PROTOCOL, "PLAINTEXT") + "://";
        return Stream.of(options.getOrDefault(BROKERS, "").split(","))
                .map(broker -> (protocol + broker.trim().replaceFirst("^\\w+://", "")).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    @Override
    public List<Finding> ask(List<UsedTable> tables, Duration timeout) throws InterruptedException {
        List<Finding> findings = new ArrayList<>();
        try (KafkaAdmin kafka = new KafkaAdmin(options, timeout)) {
            kafka.clusterId();
            for (UsedTable table : tables) {
                findings.addAll(askTopics(kafka, table));
            }
        } catch (ExecutionException | RuntimeException e) {
            tables.forEach(table -> findings.add(notConnected(table, e)));
        }
        return findings;
    }

    public static Finding notConnected(UsedTable table, Throwable failure) {
        String cause = String.valueOf(Background.rootCause(failure).getMessage());
        if (KafkaAdmin.is(failure, "SslAuthenticationException")) {
            return Finding.refused(
                    table,
                    "'properties.ssl.*'",
                    "the TLS handshake with Kafka fails. Correct the certificates, or the broker's name");
        } else if (KafkaAdmin.is(failure, "UnsupportedSaslMechanismException")) {
            return Finding.refused(
                    table,
                    "'properties.sasl.mechanism'",
                    "Kafka does not offer this mechanism. Choose one that it has enabled");
        } else if (KafkaAdmin.is(failure, "IllegalSaslStateException")) {
            return Finding.refused(
                    table,
                    "'" + PROTOCOL + "'",
                    "Kafka expects no login at this address. Correct the protocol or the port");
        } else if (KafkaAdmin.is(failure, "AuthenticationException")) {
            return Finding.refused(
                    table,
                    "'properties.sasl.jaas.config'",
                    "Kafka refuses the login. Correct the user or the password");
        } else if (KafkaAdmin.is(failure, "TimeoutException") || cause.startsWith("No resolvable bootstrap urls")) {
            return Finding.silent(table, "'" + BROKERS + "' or '" + PROTOCOL + "'", KAFKA);
        } else if (cause.matches("(?s)Invalid (url|port) in bootstrap.servers.*")) {
            return Finding.refused(
                    table,
                    "'" + BROKERS + "'",
                    "this is no address of Kafka. Write HOST:PORT, and commas between several");
        } else if (cause.contains("The URL cannot be accessed due to restrictions")) {
            return Finding.refused(
                    table,
                    "'properties.sasl.oauthbearer.token.endpoint.url'",
                    "Kafka's client calls only a listed token endpoint. Add to spec.javaOptions"
                            + " -Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL and"
                            + " -Dorg.apache.flink.kafka.shaded.org.apache.kafka.sasl.oauthbearer.allowed.urls=URL");
        } else if (isUnreadableLogin(failure)) {
            return Finding.refused(
                    table,
                    "'properties.sasl.jaas.config'",
                    "Kafka's client cannot read the login. Write CLASS required username=\"…\" password=\"…\"; with the semicolon");
        }
        return Finding.failed(table, KAFKA, failure);
    }

    private static boolean isUnreadableLogin(Throwable failure) {
        return Stream.of(Background.rootCause(failure).getStackTrace())
                .anyMatch(frame -> frame.getClassName().endsWith(".security.JaasConfig"));
    }

    private static List<Finding> askTopics(KafkaAdmin kafka, UsedTable table) throws InterruptedException {
        try {
            List<String> topics = kafka.topicsOf(table.options);
            if (topics.isEmpty()) {
                return List.of(
                        Finding.notKnown(table, "Kafka shows the login no topic that matches 'topic-pattern' now"));
            }
            List<Finding> findings = new ArrayList<>();
            Map<String, Future<?>> answers = kafka.describe(topics);
            for (String topic : topics) {
                try {
                    answers.get(topic).get();
                    findings.add(Finding.passed(
                            table,
                            "Kafka takes the login and has "
                                    + (topics.size() == 1 ? "the topic" : "topics of the table")));
                } catch (ExecutionException e) {
                    boolean missing = KafkaAdmin.is(e, "UnknownTopicOrPartitionException");
                    findings.add(
                            missing
                                    ? missing(table, topic, topics.size(), table.sink ? createsTopics(kafka) : null)
                                    : notDescribed(table, topic, e));
                }
            }
            return findings;
        } catch (ExecutionException | RuntimeException e) {
            return List.of(Finding.failed(table, KAFKA, e));
        }
    }

    /** Null: the broker does not tell this login. */
    private static Boolean createsTopics(KafkaAdmin kafka) throws InterruptedException {
        try {
            String setting = kafka.createsTopics();
            return setting == null ? null : Boolean.valueOf(setting);
        } catch (ExecutionException | Misfit e) {
            return null;
        }
    }

    /** A source never creates its topic. A sink with several topics need not write to each. */
    public static Finding missing(UsedTable table, String topic, int topics, Boolean brokerCreates) {
        String missing = "Kafka has no " + table.named("topic", topic);
        if (!table.sink) {
            return Finding.refused(table, TOPIC, missing + ". Create it, or correct the name");
        } else if (brokerCreates == null) {
            return Finding.notKnown(table, missing + ", and does not tell this login whether it creates topics");
        } else if (brokerCreates) {
            return Finding.notKnown(table, missing + " yet; it creates one at the first row, if the login may do that");
        } else if (topics > 1) {
            return Finding.notKnown(table, missing + "; the job fails if a row names it");
        }
        return Finding.refused(table, TOPIC, missing + ", and creates none by itself. Create it, or correct the name");
    }

    public static Finding notDescribed(UsedTable table, String topic, Throwable failure) {
        if (KafkaAdmin.is(failure, "InvalidTopicException")) {
            return Finding.refused(
                    table,
                    TOPIC,
                    "Kafka allows no " + table.named("topic", topic)
                            + ". Use a-z, A-Z, 0-9, . _ and -, and ; between several");
        } else if (KafkaAdmin.is(failure, "AuthorizationException")) {
            return Finding.notKnown(
                    table, "Kafka does not tell this login whether it has " + table.named("topic", topic));
        }
        return Finding.failed(table, KAFKA, failure);
    }
}
