package dev.waterwheel.sql.planning;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.waterwheel.sql.Scripts;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.script.CatalogChanges;
import dev.waterwheel.sql.script.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.junit.jupiter.api.Test;

class UsedTableTest {
    private static UsedTable orders(List<Statement> script) {
        return new UsedTable(
                ObjectIdentifier.of("c", "d", "orders"),
                Map.of(),
                false,
                List.of(),
                text -> UsedTables.spells(script, text));
    }

    private static int findLine(String... statements) {
        List<Statement> script = Scripts.of(statements);
        return UsedTables.findStatement(orders(script), script).line;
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
                session.plan(new Plan()).usedTables.stream()
                        .map(table -> table.label() + " " + table.sink + " " + table.columns)
                        .collect(Collectors.toList()));
    }

    @Test
    void theStatementIsTheOneThatDefinesTheTable() {
        assertEquals(
                2,
                findLine(
                        "CREATE TABLE orders_old (n INT)",
                        "create temporary table if not exists d.`orders` (n INT)",
                        "CREATE TABLE old_orders (n INT)",
                        "INSERT INTO t SELECT * FROM orders"));
        assertEquals(2, findLine("CREATE TABLE orders (n INT)", "ALTER TABLE orders SET ('topic' = 'a')"));
        assertEquals(2, findLine("USE CATALOG shop", "INSERT INTO t SELECT * FROM orders"));
    }

    @Test
    void noPartOfAVariableIsShown() {
        UsedTable table = orders(Scripts.of(
                Map.of("TOPICS", "one;two"), "CREATE TABLE orders (n INT) WITH ('topic' = 'plain;$(TOPICS)')"));
        assertEquals("topic plain", table.named("topic", "plain"));
        assertEquals("such topic", table.named("topic", "two"));
    }
}
