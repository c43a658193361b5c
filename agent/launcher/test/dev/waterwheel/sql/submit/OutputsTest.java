package dev.waterwheel.sql.submit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.sql.Edit;
import dev.waterwheel.sql.planning.Session;
import dev.waterwheel.sql.script.CatalogChanges;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No table is planned here, so no connector needs its library. */
class OutputsTest {
    private static List<Map<String, String>> list(String script) {
        return Outputs.list(new Session(new Configuration(), Edit.statements(script), CatalogChanges.dryRun(Set.of())));
    }

    private static String declare(String name, boolean hasKey, String options) {
        return "CREATE TABLE " + name + " (id INT" + (hasKey ? ", PRIMARY KEY (id) NOT ENFORCED" : "") + ") WITH ('"
                + options.replace("=", "'='").replace(" ", "', '") + "');";
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc, true, Replaces",
        "jdbc, false, Appends",
        "paimon, true, Replaces",
        "paimon, false, Appends",
        "paimon merge-engine=aggregation, true, ''",
        "iceberg, true, Appends",
        "iceberg write.upsert.enabled=true, true, Replaces",
        "iceberg write.upsert.enabled=true upsert-enabled=false, true, Appends",
        "kafka, false, Appends",
        "upsert-kafka, true, Replaces",
        "filesystem, true, Appends",
        "blackhole, false, Discards",
        "oracle, true, ''"
    })
    void eachConnectorSaysWhatStays(String connector, boolean hasKey, String want) {
        assertEquals(
                List.of(Map.of("name", "copied", "writing", want)),
                list(declare("copied", hasKey, "connector=" + connector) + "INSERT INTO copied SELECT 1"));
    }

    @Test
    void aHintCountsAndATableOfAnotherCatalogHasItsWholeName() {
        String script = "CREATE CATALOG berg WITH ('type' = 'generic_in_memory', 'default-database' = 'shop');"
                + declare("berg.shop.stock", true, "connector=iceberg")
                + "INSERT INTO berg.shop.stock /*+ OPTIONS('upsert-enabled' = 'true') */ SELECT 1";

        assertEquals(List.of(Map.of("name", "berg.shop.stock", "writing", "Replaces")), list(script));
    }
}
