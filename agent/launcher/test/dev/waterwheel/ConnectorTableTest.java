package dev.waterwheel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the manual's table of what is known of each connector. With -Dupdate it writes the table. */
class ConnectorTableTest {
    private static final Path PAGE = Path.of("../../docs/connectors.md");
    private static final String HEAD = "| question |";

    /** By the names of their packages. */
    private static final List<String> CONNECTORS =
            List.of("kafka", "files", "jdbc", "postgres", "mysql", "paimon", "iceberg");

    private static final String TITLES = " Kafka | files | JDBC | `postgres-cdc` | `mysql-cdc` | Paimon | Iceberg |";

    /** Each question of the manual, followed by the methods that can answer it. */
    private static final List<List<String>> OF_SOURCES = List.of(
            List.of("Which data does a source read?", "identifyInput", "askIdentity"),
            List.of("What does it use alone?", "findClaim"),
            List.of("What must its system have?", "findServer", "checkPlugin"),
            List.of("Is its saved position still there?", "watchPosition"),
            List.of("Can it [replay](jobs/replay.md)?", "askPast"),
            List.of("Can it [seek](jobs/seek.md)?", "openForSeek"),
            List.of("Where does its input end?", "askEnd"),
            List.of("At which record did it fail?", "watchRecords"),
            List.of("Can its checkpoints [rest](jobs/cost.md#checkpoints-rest)?", "canRest"),
            List.of("Can `try` read it?", "makeHarmless", "hasHarmlessCatalog"));

    private static final List<List<String>> OF_SINKS = List.of(
            List.of("Where does a sink commit?", "identifyOutput"),
            List.of("What does it use alone?", "findTransactions"),
            List.of("What does a failover repeat?", "judgeFailover"),
            List.of("Can its checkpoints rest?", "nameOpenWork"),
            List.of("Does a failure prove its row?", "provesRow"),
            List.of("What stays after a start from an older or empty state?", "judgeOlderStart"));

    /** Both halves of each connector. */
    private final List<Object> listed = Stream.of(
                    dev.waterwheel.launcher.connectors.Connector.class, dev.waterwheel.sql.connectors.Connector.class)
            .flatMap(service -> ServiceLoader.load(service).stream())
            .map(ServiceLoader.Provider::get)
            .collect(Collectors.toList());

    @Test
    void theManualHasTheAnswers() throws IOException {
        List<String> table = new ArrayList<>(List.of(HEAD + TITLES, "|---".repeat(CONNECTORS.size() + 1) + "|"));
        OF_SOURCES.forEach(question -> table.add(writeRow(question, "SourceConnector")));
        OF_SINKS.forEach(question -> table.add(writeRow(question, "SinkConnector")));
        String page = Files.readString(PAGE);
        int start = page.indexOf(HEAD);
        int end = page.indexOf("\n\n", start);
        String generated = String.join("\n", table);
        if (System.getProperty("update") != null) {
            Files.writeString(PAGE, page.substring(0, start) + generated + page.substring(end));
        } else {
            assertEquals(
                    generated,
                    page.substring(start, end),
                    "Run: make test-java FLAGS='-Dtest=ConnectorTableTest -Dupdate'");
        }
    }

    private String writeRow(List<String> question, String kind) {
        List<String> methods = question.subList(1, question.size());
        for (String name : methods) {
            assertTrue(
                    listed.stream()
                            .flatMap(ConnectorTableTest::listMethods)
                            .anyMatch(method -> name.equals(method.getName())),
                    name + " is no question");
        }
        return CONNECTORS.stream()
                .map(connector -> writeCell(connector, kind, methods))
                .collect(Collectors.joining(" | ", "| " + question.get(0) + " | ", " |"));
    }

    /** The cell is empty for a connector that has no source, or no sink. */
    private String writeCell(String connector, String kind, List<String> methods) {
        List<Object> halves = listed.stream()
                .filter(half -> half.getClass().getPackageName().endsWith(".connectors." + connector))
                .collect(Collectors.toList());
        if (halves.stream().noneMatch(half -> isOfKind(half, kind))) {
            return "";
        }
        boolean isAnswered = halves.stream()
                .flatMap(ConnectorTableTest::listMethods)
                .anyMatch(method -> methods.contains(method.getName()) && !method.isDefault());
        return isAnswered ? "known" : "not known";
    }

    private static boolean isOfKind(Object half, String kind) {
        return Product.CLASSES.get(half.getClass()).getAllRawInterfaces().stream()
                .anyMatch(type -> type.getSimpleName().equals(kind));
    }

    private static Stream<Method> listMethods(Object half) {
        return Stream.of(half.getClass().getMethods());
    }
}
