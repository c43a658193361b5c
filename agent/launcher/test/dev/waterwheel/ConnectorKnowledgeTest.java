package dev.waterwheel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Looks for the names of connectors in the compiled classes, which have each name and text, and no comment. */
class ConnectorKnowledgeTest {
    private static final Pattern NAME =
            Pattern.compile("(?i)kafka|postgres|mysql|jdbc|paimon|iceberg|io[./]debezium|[-.]cdc\\b"
                    + "|(?-i)\\x00\\x0afilesystem|flink[./]connector[./]file|FileSink|StreamingFileWriter");

    /** Released plans have a field of this name. */
    private static final Map<String, Set<String>> STORED = Map.of("dev.waterwheel.sql.plan.Plan$Step", Set.of("kafka"));

    @Test
    void onlyConnectorsAndInternalsNameAConnector() throws IOException {
        Map<String, Set<String>> named = new TreeMap<>();
        for (JavaClass type : Product.CLASSES) {
            boolean mayKnow = type.getPackageName().matches(".*\\.(connectors.*|internals)");
            if (!mayKnow && !findNames(type).isEmpty()) {
                named.put(type.getName(), findNames(type));
            }
        }
        assertEquals(STORED, named, "Ask SourceConnector or SinkConnector instead");
    }

    @Test
    void theSearchFindsEachConnectorInItsOwnPackage() throws IOException {
        for (String connector : Set.of("files.FilesConnector", "jdbc.JdbcConnector", "kafka.KafkaConnector")) {
            JavaClass type = Product.CLASSES.get("dev.waterwheel.sql.connectors." + connector);
            assertFalse(findNames(type).isEmpty(), connector);
        }
    }

    private static Set<String> findNames(JavaClass type) throws IOException {
        try (InputStream file = type.getSource().orElseThrow().getUri().toURL().openStream()) {
            return NAME.matcher(new String(file.readAllBytes(), StandardCharsets.ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
