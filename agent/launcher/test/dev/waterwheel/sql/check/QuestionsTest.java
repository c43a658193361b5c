package dev.waterwheel.sql.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.StatementException;
import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.connectors.jdbc.DatabaseServer;
import dev.waterwheel.sql.connectors.jdbc.Dialect;
import dev.waterwheel.sql.connectors.kafka.KafkaIdentity;
import dev.waterwheel.sql.connectors.kafka.KafkaServer;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.script.Digests;
import dev.waterwheel.sql.script.Statement;
import java.net.ConnectException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuestionsTest {
    private static final String BROKERS = "properties.bootstrap.servers";
    private static final String PROTOCOL = "properties.security.protocol";
    private static final List<Statement> SCRIPT =
            Scripts.of("CREATE TABLE a (n INT) WITH ('topic' = 'orders')", "CREATE TABLE b (n INT)");

    /** Kafka's exceptions are known by their names, since the client may be shaded. */
    private static class AuthenticationException extends RuntimeException {}

    private static final class SaslAuthenticationException extends AuthenticationException {}

    private static class AuthorizationException extends RuntimeException {}

    private static final class TopicAuthorizationException extends AuthorizationException {}

    private static UsedTable table(String name, boolean sink, Map<String, String> options) {
        return new UsedTable(ObjectIdentifier.of("c", "d", name), options, sink, List.of("n"), "orders"::equals);
    }

    private static UsedTable kafka(String brokers, String protocol) {
        return table("a", false, Map.of("connector", "kafka", BROKERS, brokers, PROTOCOL, protocol));
    }

    private static UsedTable jdbc(String url) {
        return table("b", true, Map.of("connector", "jdbc", "url", url, "table-name", "b"));
    }

    private static Plan using(UsedTable table) {
        Plan plan = new Plan();
        plan.addresses =
                table.findServer().addresses().stream().map(Digests::digest).collect(Collectors.toSet());
        return plan;
    }

    private static Plan defining(Map<String, String> definitions) {
        Plan plan = new Plan();
        definitions.forEach((name, definition) ->
                plan.tables.computeIfAbsent("c.d." + name, key -> new Plan.Table()).definition = definition);
        return plan;
    }

    private static List<String> judgeSilence(UsedTable table, Plan before) {
        return Questions.judge(List.of(Finding.silent(table, "'x'", "it")), before, SCRIPT);
    }

    @Test
    void onlyAddedAndChangedTablesAreAsked() {
        List<UsedTable> used = new ArrayList<>();
        List.of("same", "renamed", "changed", "added").forEach(name -> used.add(table(name, false, Map.of())));
        Plan before = defining(Map.of("same", "1", "former", "2", "changed", "3"));
        Plan after = defining(Map.of("same", "1", "renamed", "2", "changed", "4", "added", "5"));
        assertEquals(used.subList(2, 4), Questions.changed(used, before, after));
    }

    @ParameterizedTest
    @ValueSource(strings = {"one:9092,two:9092", "TWO:9092, one:9092", "three:9092,SSL://two:9092"})
    void aKnownKafkaThatIsAwayBlocksNothing(String brokers) {
        assertEquals(
                List.of("not known: line 1, table a: it gives no answer"),
                judgeSilence(kafka(brokers, "SSL"), using(kafka("one:9092,two:9092", "SSL"))));
    }

    @ParameterizedTest
    @CsvSource({"two:9092, SSL", "one:9093, SSL", "one:9092, PLAINTEXT"})
    void aNewKafkaMustAnswer(String brokers, String protocol) {
        Exception refusal = assertThrows(
                StatementException.class,
                () -> judgeSilence(kafka(brokers, protocol), using(kafka("one:9092", "SSL"))));
        assertEquals(
                "spec.sql: line 1, column 1: table a, option 'x': it gives no answer at this new address",
                refusal.getMessage());
    }

    @Test
    void withoutTheEarlierAddressesNoneIsNew() {
        assertEquals(
                List.of("not known: line 1, table a: it gives no answer"),
                judgeSilence(kafka("one:9092", "SSL"), new Plan()));
    }

    @Test
    void eachRefusalHasItsLine() {
        List<Finding> findings =
                List.of(Finding.refused(kafka("k", "SSL"), "'x'", "no"), Finding.refused(jdbc(""), "'y'", "never"));
        assertEquals(
                "spec.sql: line 1, column 1: table a, option 'x': no. Line 2: table b, option 'y': never",
                assertThrows(StatementException.class, () -> Questions.judge(findings, new Plan(), SCRIPT))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "jdbc:postgresql://DB/shop?password=a//b@c | db:5432",
                "jdbc:postgresql:shop | localhost:5432",
                "jdbc:mysql://user:secret@db:3307/shop | db:3307",
                "jdbc:mysql:replication://db/shop | db:3306"
            })
    void theAddressOfADatabaseHasNoLogin(String url, String address) {
        assertEquals(Set.of(address), jdbc(url).findServer().addresses());
    }

    @ParameterizedTest
    @CsvSource({
        "false, 1, true, REFUSED",
        "true, 1, false, REFUSED",
        "true, 1, true, NOT_KNOWN",
        "true, 1, , NOT_KNOWN",
        "true, 2, false, NOT_KNOWN"
    })
    void aMissingTopicRefusesOnlyAJobThatMustFail(boolean sink, int topics, Boolean brokerCreates, Finding.Kind kind) {
        assertEquals(kind, KafkaServer.missing(table("a", sink, Map.of()), "orders", topics, brokerCreates).kind);
    }

    @Test
    void aRefusedLoginIsANoAndAForbiddenQuestionIsNot() {
        UsedTable topic = kafka("k", "SSL");
        assertEquals(
                Finding.Kind.REFUSED,
                KafkaServer.notConnected(topic, new ExecutionException(new SaslAuthenticationException())).kind);
        assertEquals(
                Finding.Kind.NOT_KNOWN,
                KafkaServer.notDescribed(topic, "orders", new ExecutionException(new TopicAuthorizationException()))
                        .kind);
        UsedTable table = jdbc("jdbc:postgresql://db/shop");
        DatabaseServer database = (DatabaseServer) table.findServer();
        assertEquals(Finding.Kind.REFUSED, database.notConnected(table, new SQLException("", "28P01")).kind);
        assertEquals(Finding.Kind.NOT_KNOWN, database.notSelected(table, "n", new SQLException("", "42501")).kind);
    }

    @Test
    void aDatabaseThatIsStartingHasAnswered() {
        UsedTable table = jdbc("jdbc:postgresql://db/shop");
        DatabaseServer database = (DatabaseServer) table.findServer();
        assertEquals(Finding.Kind.NOT_KNOWN, database.notConnected(table, new SQLException("", "57P03")).kind);
        assertEquals(
                Finding.Kind.SILENT,
                database.notConnected(table, new SQLException("", "08001", new ConnectException())).kind);
    }

    @Test
    void noWordOfAClientIsRepeated() {
        Finding finding = KafkaServer.notConnected(
                kafka("k", "SSL"), new IllegalArgumentException("no value for key 'half-a-password'"));
        assertEquals("Kafka could not be asked (IllegalArgumentException)", finding.text);
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:derby:shop;create=true, asks only PostgreSQL and MySQL",
        "jdbc:mysql://db/shop?createDatabaseIfNotExist=true, may create it"
    })
    void aConnectionThatMayCreateADatabaseIsNotMade(String url, String why) throws InterruptedException {
        UsedTable table = jdbc(url);
        Finding finding =
                table.findServer().ask(List.of(table), Duration.ofSeconds(1)).get(0);
        assertTrue(finding.kind == Finding.Kind.NOT_KNOWN && finding.text.endsWith(why), finding.text);
    }

    @Test
    void aQueryInPlaceOfANameIsNotRun() {
        assertTrue(Dialect.POSTGRESQL.isName("shop.\"Big Orders\""));
        assertFalse(Dialect.POSTGRESQL.isName("(SELECT nextval('ids')) t"));
    }

    @Test
    void withoutAClientKafkaHasNoIdentity() {
        assertNull(KafkaIdentity.ask(Map.of("topic", "orders"), Duration.ofMinutes(1)));
    }
}
