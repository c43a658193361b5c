package dev.waterwheel.sql.connectors.postgres;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.guard.Runs;
import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.OperatorStreamStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.junit.jupiter.api.Test;

class PostgresNeedsTest {
    private static final String SECRET = "hidden";
    private static final String RUN = "The database's owner must run in database shop: ";

    private final PostgresFacts facts = new PostgresFacts();
    private final PostgresFacts.Publication publication = new PostgresFacts.Publication();
    private final PostgresFacts.Table orders = addTable("orders");

    PostgresNeedsTest() {
        facts.walLevel = "logical";
        facts.mostSlots = 10;
        facts.mostSenders = 10;
        facts.login = "reader";
        facts.database = "shop";
        facts.mayReplicate = true;
        facts.keywords.add("order");
        publication.hasAllChanges = true;
        publication.tables.add(List.of("public", "orders"));
        facts.publications.put("dbz_publication", publication);
    }

    private PostgresFacts.Table addTable(String name) {
        PostgresFacts.Table table = new PostgresFacts.Table();
        table.schema = "public";
        table.name = name;
        table.logsOldRows = true;
        table.logsOldKeys = true;
        table.mayUseSchema = true;
        table.maySelect = true;
        facts.tables.add(table);
        return table;
    }

    private void addSlot(String name, String decoder) {
        PostgresFacts.Slot slot = new PostgresFacts.Slot();
        slot.decoder = decoder;
        slot.database = "shop";
        facts.slots.put(name, slot);
    }

    /** Takes further options, each followed by its value. */
    private static UsedTable source(String table, String... more) {
        Map<String, String> options = new HashMap<>(Map.of(
                "schema-name", "public", "table-name", table, "slot.name", table, "decoding.plugin.name", "pgoutput"));
        for (int i = 0; i < more.length; i += 2) {
            options.put(more[i], more[i + 1]);
        }
        return new UsedTable(
                ObjectIdentifier.of("c", "d", "t"), options, false, List.of(), text -> !text.equals(SECRET));
    }

    private Finding.Kind kindOf(UsedTable source) {
        return PostgresNeeds.judge(facts, List.of(source)).get(0).kind;
    }

    private String assertRefused(String end, UsedTable... sources) {
        List<Finding> findings = PostgresNeeds.judge(facts, List.of(sources));
        assertEquals(1, findings.size());
        assertEquals(Finding.Kind.REFUSED, findings.get(0).kind);
        assertTrue(findings.get(0).text.endsWith(end), findings.get(0).text);
        return findings.get(0).text;
    }

    @Test
    void aTableOutsideThePublicationIsAdded() {
        addTable("order");
        assertEquals(Finding.Kind.PASSED, kindOf(source("orders")));
        assertRefused(RUN + "ALTER PUBLICATION dbz_publication ADD TABLE public.\"order\";", source("orders?"));
    }

    /** A published table without an identity refuses each update. */
    @Test
    void onePublicationIsCreatedForAllTablesAfterTheirIdentity() {
        facts.publications.clear();
        addTable("a\"b").logsOldRows = false;
        assertRefused(
                RUN + "ALTER TABLE public.\"a\"\"b\" REPLICA IDENTITY FULL;"
                        + " CREATE PUBLICATION dbz_publication FOR TABLE public.\"a\"\"b\";"
                        + " ALTER PUBLICATION dbz_publication ADD TABLE public.orders;",
                source("a\"b"),
                source("orders"));
    }

    @Test
    void aLoginThatMayCreateThePublicationNeedsNone() {
        facts.publications.clear();
        UsedTable filtered = source("orders", PostgresCapture.CREATION, "filtered");
        assertRefused("= 'disabled'", filtered);
        facts.mayCreate = true;
        orders.isOwned = true;
        assertEquals(Finding.Kind.PASSED, kindOf(filtered));
        assertEquals(Finding.Kind.REFUSED, kindOf(source("orders")));
        facts.isSuperuser = true;
        assertEquals(Finding.Kind.PASSED, kindOf(source("orders")));
        assertEquals(Finding.Kind.REFUSED, kindOf(source("orders", PostgresCapture.CREATION, "disabled")));
    }

    @Test
    void aFilteredPublicationHasOneSource() {
        facts.isSuperuser = true;
        facts.mayCreate = true;
        publication.mayAlter = true;
        addTable("refunds");
        UsedTable refunds = source("refunds", PostgresCapture.CREATION, "filtered");
        assertRefused("its own 'debezium.publication.name'", refunds);
        addSlot("refunds", "pgoutput");
        assertEquals(Finding.Kind.PASSED, kindOf(refunds));
        facts.publications.clear();
        assertRefused("its own 'debezium.publication.name'", source("orders"), refunds);
    }

    @Test
    void upsertsNeedOnlyAKey() {
        UsedTable upserts = source("orders", "changelog-mode", "upsert");
        orders.logsOldRows = false;
        assertEquals(Finding.Kind.PASSED, kindOf(upserts));
        orders.logsOldKeys = false;
        assertRefused("REPLICA IDENTITY FULL;", upserts);
    }

    @Test
    void onlyANewSlotNeedsRoom() {
        facts.mostSlots = 2;
        addSlot("other", "pgoutput");
        UsedTable incremental = source("orders", "scan.incremental.snapshot.enabled", "true");
        assertEquals(Finding.Kind.PASSED, kindOf(source("orders")));
        assertRefused("ALTER SYSTEM SET max_replication_slots = 3;", incremental);
        addSlot("orders", "pgoutput");
        assertEquals(Finding.Kind.PASSED, kindOf(incremental));
    }

    @Test
    void aDecoderMustExistAndFitItsSlot() {
        UsedTable source = source("orders", "decoding.plugin.name", "decoderbufs");
        assertRefused("'decoding.plugin.name' = 'pgoutput'", source);
        assertEquals(Finding.Kind.NOT_KNOWN, kindOf(source("orders", "decoding.plugin.name", "wal2json_rds")));
        addSlot("orders", "decoderbufs");
        assertEquals(Finding.Kind.PASSED, kindOf(source));
        assertRefused("pg_drop_replication_slot('orders')", source("orders"));
    }

    @Test
    void aNewIncrementalSourceNeedsPgoutputAndOneThatHasRunKeepsItsDecoder() {
        UsedTable source =
                source("orders", "decoding.plugin.name", "decoderbufs", "scan.incremental.snapshot.enabled", "true");
        addSlot("other", "decoderbufs");
        assertRefused("'pgoutput', or use the default source", source);
        addSlot("orders", "decoderbufs");
        assertEquals(Finding.Kind.PASSED, kindOf(source));
    }

    @Test
    void aSourceThatReadsNoLogNeedsOnlyItsRows() {
        facts.walLevel = "replica";
        facts.mayReplicate = false;
        assertRefused("ALTER SYSTEM SET wal_level = logical; ALTER ROLE reader REPLICATION;", source("orders"));
        assertEquals(Finding.Kind.PASSED, kindOf(source("orders", "debezium.snapshot.mode", "initial_only")));
    }

    @Test
    void noValueOfAVariableIsRepeated() {
        facts.login = SECRET;
        addTable(SECRET).maySelect = false;
        String text = assertRefused("ADD TABLE public.<table-name>;", source(SECRET, "username", SECRET));
        assertTrue(text.contains("TO <username>;") && !text.contains(SECRET), text);
    }

    @Test
    void aLongRefusalHasOnlyWholeStatements() {
        for (int i = 0; i < 100; i++) {
            addTable("shard_" + i);
        }
        String text = assertRefused(";", source("shard_.*"));
        assertTrue(text.length() < 800 && text.contains("the next check names 9"), text);
    }

    private static boolean hasReadNothing(String state, long... offsets) {
        OperatorStateHandle handle = new OperatorStreamStateHandle(
                Map.of(state, new OperatorStateHandle.StateMetaInfo(offsets, OperatorStateHandle.Mode.UNION)),
                new ByteStreamStateHandle("state", new byte[1]));
        OperatorState saved = Runs.state(new OperatorID());
        saved.putState(
                0,
                OperatorSubtaskState.builder().setManagedOperatorState(handle).build());
        return new PostgresConnector().hasReadNothing(saved);
    }

    @Test
    void onlyAnEmptyListOfOffsetsProvesThatNoRowWasRead() {
        assertTrue(hasReadNothing("offset-states"));
        assertFalse(hasReadNothing("offset-states", 0));
        assertFalse(hasReadNothing("SourceReaderState"));
    }

    @Test
    void aTryKeepsNoOptionThatTakesOrWrites() {
        UsedTable source = source(
                "orders",
                "debezium.slot.name",
                "orders",
                "debezium.heartbeat.action.query",
                "DELETE FROM beats",
                "scan.incremental.snapshot.enabled",
                "true");
        Map<String, String> harmless = new PostgresConnector().makeHarmless(source.options);
        assertFalse(new PostgresCapture(harmless).readsLog);
        assertFalse(harmless.keySet().stream().anyMatch(key -> key.matches("debezium\\.(slot|heartbeat).*")));
    }
}
