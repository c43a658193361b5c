package dev.waterwheel.sql.planning;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.script.CatalogChanges;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.junit.jupiter.api.Test;

class UsedTableTest {
    private static UsedTable orders(String... script) {
        return new UsedTable(
                ObjectIdentifier.of("c", "d", "orders"),
                Map.of(),
                false,
                List.of(),
                Scripts.of(Map.of("TOPICS", "one;two"), script));
    }

    @Test
    void aSourceNeedsTheColumnsThatAreReadAndASinkAll() {
        String files = " WITH ('connector' = 'filesystem', 'format' = 'csv', 'path' = '/data')";
        Session session = new Session(
                new Configuration(),
                Scripts.of(
                        "CREATE TABLE a (x INT, y INT, z AS x + 1, f STRING METADATA FROM 'file.name')" + files,
                        "CREATE TABLE b (u INT, v STRING, w INT)" + files,
                        "INSERT INTO b (u, v) SELECT z, f FROM a"),
                CatalogChanges.dryRun(Set.of()));
        assertEquals(
                List.of("table a false [x]", "table b true [u, v, w]"),
                UsedTable.of(session).stream()
                        .map(table -> table.label() + " " + table.sink + " " + table.columns)
                        .collect(Collectors.toList()));
    }

    @Test
    void theStatementIsTheOneThatDefinesTheTable() {
        assertEquals(
                2,
                orders(
                                "CREATE TABLE orders_old (n INT)",
                                "create temporary table if not exists d.`orders` (n INT)",
                                "CREATE TABLE old_orders (n INT)",
                                "INSERT INTO t SELECT * FROM orders")
                        .statement()
                        .line);
        assertEquals(
                2,
                orders("CREATE TABLE orders (n INT)", "ALTER TABLE orders SET ('topic' = 'a')")
                        .statement()
                        .line);
        assertEquals(
                2,
                orders("USE CATALOG shop", "INSERT INTO t SELECT * FROM orders").statement().line);
    }

    @Test
    void noPartOfAVariableIsShown() {
        UsedTable table = orders("CREATE TABLE orders (n INT) WITH ('topic' = 'plain;$(TOPICS)')");
        assertEquals("topic plain", table.named("topic", "plain"));
        assertEquals("such topic", table.named("topic", "two"));
    }
}
