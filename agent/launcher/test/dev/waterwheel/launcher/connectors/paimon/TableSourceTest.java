package dev.waterwheel.launcher.connectors.paimon;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TableSourceTest {
    @Test
    void theChangelogCountsBeforeTheSnapshots() {
        assertEquals(
                Map.of("table", "sold", "millis", 172_800_000L, "most", 8),
                TableSource.describeRetention(Map.of(
                        "path", "s3://lake/shop.db/sold",
                        "snapshot.time-retained", "5 min",
                        "changelog.time-retained", "2 d",
                        "snapshot.num-retained.max", "8")));
    }

    @Test
    void aConsumerLosesNoSnapshot() {
        assertEquals(Map.of(), TableSource.describeRetention(Map.of("consumer-id", "report")));
    }
}
