package dev.waterwheel.sql.connectors.mysql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.junit.jupiter.api.Test;

class MySqlNeedsTest {
    private final MySqlFacts facts = new MySqlFacts();
    private final MySqlFacts.Table table = new MySqlFacts.Table();

    MySqlNeedsTest() {
        facts.account = "a@b@10.%";
        facts.mayListLogs = true;
        facts.mayReadLog = true;
        table.database = "shop";
        table.name = "or`ders";
        table.maySelect = true;
        facts.tables.add(table);
    }

    private Finding judge(String tables) {
        Map<String, String> options = Map.of("database-name", "shop", "table-name", tables);
        UsedTable source = new UsedTable(ObjectIdentifier.of("c", "d", "t"), options, false, List.of(), text -> true);
        return MySqlNeeds.judge(facts, List.of(source)).get(0);
    }

    private void assertRefused(String tables, String part) {
        assertEquals(Finding.Kind.REFUSED, judge(tables).kind);
        assertTrue(judge(tables).text.contains(part), judge(tables).text);
    }

    @Test
    void aRightIsGrantedToTheAccountOfTheLogin() {
        assertEquals(Finding.Kind.PASSED, judge("or.*").kind);
        table.maySelect = false;
        assertRefused("or.*", "GRANT SELECT ON `shop`.`or``ders` TO `a@b`@`10.%`;");
        assertRefused("refunds_.*", "GRANT SELECT ON `shop`.* TO");
    }

    @Test
    void theLogMustHaveWholeRows() {
        facts.variables.put("binlog_format", "MIXED");
        assertRefused("or.*", "SET GLOBAL binlog_format = 'ROW';");
        facts.persists = true;
        assertRefused("or.*", "SET PERSIST binlog_format = 'ROW';");
        facts.variables.put("log_bin", "OFF");
        assertRefused("or.*", "--log-bin");
    }

    @Test
    void aTryHasAServerIdOfItsOwn() {
        Map<String, String> harmless =
                new MySqlConnector().makeHarmless(Map.of("server-id", "5400", "debezium.database.server.id", "5400"));
        assertTrue(!harmless.containsValue("5400") && Integer.parseInt(harmless.get("server-id")) >= 1_000_000_000);
    }
}
