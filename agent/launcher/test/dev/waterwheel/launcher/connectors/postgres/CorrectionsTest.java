package dev.waterwheel.launcher.connectors.postgres;

import static dev.waterwheel.launcher.connectors.cdc.CopyJob.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.connectors.cdc.CopyJob;
import dev.waterwheel.launcher.connectors.postgres.hooks.Retraction;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs both sources against a real PostgreSQL, which TestCopyCorrections in e2e/suite starts. Each argument "chunks" chooses one. */
@Tag("server")
class CorrectionsTest {
    private static final String PORT = System.getProperty("postgres.port");
    private static final String PASSWORD = System.getProperty("postgres.password");
    private static final String OTHERS =
            "FROM pg_stat_activity WHERE datname = 'postgres' AND application_name <> 'test' AND usename IS NOT NULL";

    private static MiniCluster flink;
    private static Driver driver;

    @TempDir
    Path directory;

    private Connection database;
    private CopyJob job;
    private String decoder = "pgoutput";
    private String moreOptions = "";

    @BeforeAll
    static void startFlink() throws Exception {
        driver = CopyJob.loadDriver("org.postgresql.Driver");
        flink = CopyJob.startFlink();
    }

    @AfterAll
    static void stopFlink() throws Exception {
        flink.close();
    }

    @BeforeEach
    void createTables() throws Exception {
        database = connect();
        run("DROP TABLE IF EXISTS orders, refunds, other; DROP PUBLICATION IF EXISTS dbz_publication");
        for (String table : List.of("orders", "refunds", "other")) {
            run("CREATE TABLE " + table + " (id BIGINT PRIMARY KEY, cents INT); ALTER TABLE " + table
                    + " REPLICA IDENTITY FULL");
        }
        run(
                "CREATE PUBLICATION dbz_publication FOR TABLE orders, refunds; INSERT INTO orders VALUES (-1, 250), (-2, 450)");
    }

    @AfterEach
    void dropSlots() throws Exception {
        CopyJob.nanosForARow = 0;
        CopyJob.harmfulKey = null;
        job.cancel();
        CopyJob.WRITTEN.clear();
        run("SELECT pg_terminate_backend(pid) " + OTHERS);
        awaitNoConnection();
        run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
        database.close();
    }

    /** The change of the open transaction begins where the last commit ends. The uncorrected connector skips it. */
    @ParameterizedTest
    @CsvSource({"false, pgoutput", "true, pgoutput", "false, decoderbufs", "true, decoderbufs"})
    void aChangeAtTheSavedPositionArrivesAlsoAcrossReleases(boolean chunks, String plugin) throws Exception {
        decoder = plugin;
        define(chunks, "orders");
        int id = 0;
        boolean ranBefore = plugin.equals("pgoutput"); // uncorrected, the other decoder gives no change at all
        job.isCorrected = !ranBefore;
        job.start();
        awaitExact("orders");
        awaitStream();
        for (boolean nextIsCorrected : List.of(true, true, !ranBefore)) {
            try (Connection open = connect()) {
                run(
                        open,
                        "BEGIN; INSERT INTO orders VALUES (" + ++id + ", 1); COMMIT; BEGIN; INSERT INTO orders VALUES ("
                                + ++id + ", 1)");
                awaitExact("orders");
                Thread.sleep(1500); // for a heartbeat
                if (!job.isCorrected) {
                    job.checkpoint(); // its default source saves nothing newer at a stop
                }
                job.stop();
                run(open, "COMMIT; INSERT INTO orders VALUES (" + ++id + ", 1)");
            }
            job.isCorrected = nextIsCorrected;
            job.start();
            awaitExact("orders");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachChangeArrivesOnceThroughStopsAndFailures(boolean chunks) throws Exception {
        run("INSERT INTO orders SELECT n, 0 FROM generate_series(1, 600) n; ANALYZE orders");
        run("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')"); // as after a failure in the first read
        define(chunks, "orders");
        AtomicBoolean writes = new AtomicBoolean(true);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> writers = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                int writer = i;
                writers.add(threads.submit(() -> write(writer, writes)));
            }
            CopyJob.nanosForARow = 200_000;
            for (int round = 0; round < 5; round++) {
                job.start();
                await("a row", () -> !CopyJob.readCopy("orders").isEmpty());
                if (round > 0) { // the first stop comes during the first read
                    awaitStream();
                    Thread.sleep(1500);
                }
                if (round % 2 == 0) {
                    job.stop();
                } else {
                    job.checkpoint();
                    Thread.sleep(1000);
                    job.cancel();
                }
            }
        } finally {
            writes.set(false);
            threads.shutdown();
        }
        for (Future<?> writer : writers) {
            writer.get();
        }
        CopyJob.nanosForARow = 0;
        job.start();
        awaitExact("orders");
        assertEquals(0, count("FROM pg_replication_slots WHERE temporary"));
    }

    /** The second attempt fails amid its pairs. During those of the third, rows change after its view. */
    @Test
    void aRepeatedFirstReadTakesBackTheRowsThatAreGone() throws Exception {
        run("INSERT INTO orders SELECT n, 0 FROM generate_series(1, 9000) n");
        define(false, "orders");
        job.parallelism = 1;
        CopyJob.nanosForARow = 2_000_000;
        job.start();
        await("early rows", () -> CopyJob.WRITTEN.containsKey(100L));
        job.cancel();
        run("DELETE FROM orders WHERE id = 10; SELECT pg_logical_emit_message(true, 'a', 'b')");
        run("UPDATE orders SET cents = 1 WHERE id > 1000; INSERT INTO refunds VALUES (1, 1); TRUNCATE refunds");
        run("DELETE FROM orders WHERE id IN (20, 30); INSERT INTO orders VALUES (30, 7)");
        run("UPDATE orders SET id = -40 WHERE id = 40");
        job.start();
        await("the first deletion", () -> !CopyJob.WRITTEN.containsKey(10L));
        job.cancel();
        assertTrue(CopyJob.WRITTEN.containsKey(20L), "The failure was not amid the pairs");

        job.start();
        await("the view", () -> count(OTHERS + " AND query LIKE 'START_REPLICATION%'") == 1);
        run("DELETE FROM orders WHERE id = 50; UPDATE orders SET cents = 2 WHERE id = 60");
        CopyJob.nanosForARow = 0;
        awaitExact("orders");
        assertNoOtherRowIsWritten();
        assertFalse(savesIncompleteRetraction());
        assertEquals(0, count("FROM pg_replication_slots WHERE temporary"));

        job.stop();
        run("DELETE FROM orders WHERE id = 70");
        job.isCorrected = false;
        job.start();
        awaitExact("orders");
    }

    @Test
    void anOldRowThatFailsTheJobIsLeftOutInTheEnd() throws Exception {
        run("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        run("DELETE FROM orders WHERE id = -1");
        define(false, "orders");
        job.restarts = 4;
        CopyJob.harmfulKey = -1L;
        job.start();
        await("the other row", () -> CopyJob.WRITTEN.containsKey(-2L));
        awaitExact("orders");
        assertTrue(savesIncompleteRetraction());
    }

    @Test
    void noRowIsMadeUpFromTheKeyOfADeletion() throws Exception {
        run("SELECT pg_create_logical_replication_slot('orders', 'pgoutput')");
        run(
                "ALTER TABLE orders REPLICA IDENTITY DEFAULT; UPDATE orders SET cents = 1; DELETE FROM orders WHERE id = -1");
        define(false, "orders");
        CopyJob.harmfulKey = -1L;
        job.start();
        awaitExact("orders");
        assertTrue(savesIncompleteRetraction());
    }

    @Test
    void aStopAmidTheChunksRepeatsNone() throws Exception {
        run("INSERT INTO orders SELECT n, 0 FROM generate_series(1, 3000) n; ANALYZE orders");
        define(true, "orders");
        job.parallelism = 1;
        CopyJob.nanosForARow = 5_000_000;
        job.start();
        await("a row", () -> !CopyJob.WRITTEN.isEmpty());
        job.stop();
        assertTrue(CopyJob.WRITTEN.size() < 3000, "The stop was not amid the chunks");
        run("DELETE FROM orders WHERE id % 10 = 0");
        CopyJob.nanosForARow = 0;
        job.start();
        awaitExact("orders");
        assertNoOtherRowIsWritten();
    }

    private void assertNoOtherRowIsWritten() throws SQLException {
        Set<String> written = new TreeSet<>(CopyJob.WRITTEN.values());
        List<String> rows = query("SELECT id || ':' || cents FROM orders");
        assertTrue(written.containsAll(rows), "The sink lacks rows");
        rows.forEach(written::remove);
        assertEquals(Set.of(), written);
    }

    private boolean savesIncompleteRetraction() throws Exception {
        job.checkpoint();
        byte[] saved = Files.readAllBytes(Path.of(URI.create(job.snapshot + "/_metadata")));
        return new String(saved, StandardCharsets.ISO_8859_1).contains(Retraction.INCOMPLETE);
    }

    /** Each writer has its own rows. Its transactions overlap with the others', change keys, and give many rows one address. */
    private static Void write(int writer, AtomicBoolean writes) throws Exception {
        Random random = new Random(writer);
        long next = (writer + 1) * 10_000_000L;
        try (Connection connection = connect()) {
            connection.setAutoCommit(false);
            while (writes.get()) {
                for (int i = random.nextInt(6); i >= 0; i--) {
                    run(
                            connection,
                            "UPDATE orders SET cents = cents + 1 WHERE id = " + (random.nextInt(200) * 3 + writer));
                    Thread.sleep(random.nextInt(1 + 40 * writer));
                }
                if (random.nextInt(writer == 0 ? 40 : 5) == 0) {
                    String own = " WHERE id BETWEEN " + next + " AND " + (next + 99);
                    run(connection, "COPY orders (id) FROM PROGRAM 'seq " + next + " " + (next + 99) + "'");
                    run(
                            connection,
                            "UPDATE orders SET id = id + 100" + own + " AND id % 2 = 0; DELETE FROM orders" + own);
                    next += 200;
                }
                connection.commit();
                Thread.sleep(20);
            }
        }
        return null;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoTablesFlowAndStopUnderABacklog(boolean chunks) throws Exception {
        define(chunks, "orders", "refunds");
        job.parallelism = 1;
        job.start();
        awaitExact("orders");
        awaitStream(); // its checkpoints complete although one table has no row
        run("INSERT INTO refunds VALUES (1, 50)");
        awaitExact("refunds");

        CopyJob.nanosForARow = 1_000_000;
        run("COPY orders (id) FROM PROGRAM 'seq 40000'");
        await("the backlog", () -> CopyJob.readCopy("orders").size() > 3000);
        long began = System.nanoTime();
        job.stop();
        Duration stop = Duration.ofNanos(System.nanoTime() - began);
        assertTrue(stop.toSeconds() < 25, "The stop took " + stop);
        assertTrue(CopyJob.readCopy("orders").size() < 40_000, "The stop was not under a backlog");
        awaitNoConnection();

        CopyJob.nanosForARow = 0;
        job.start();
        awaitExact("orders");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatEndsInItsFirstReadLeavesNoConnection(boolean chunks) throws Exception {
        run("INSERT INTO orders SELECT n, 0 FROM generate_series(1, 60000) n");
        define(chunks, "orders");
        CopyJob.nanosForARow = 2_000_000;
        job.start();
        await("a row", () -> !CopyJob.readCopy("orders").isEmpty());
        job.cancel();
        awaitNoConnection();

        try (Connection open = connect()) {
            run(open, "BEGIN; INSERT INTO other VALUES (1, 1)");
            job.start();
            await("the wait for a slot", () -> count(OTHERS + " AND wait_event_type = 'Lock'") > 0);
            job.cancel();
            awaitNoConnection();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theSlotOfAQuietTableFollowsTheCheckpointsAndNothingElse(boolean chunks) throws Exception {
        define(chunks, "orders");
        job.start();
        awaitExact("orders");
        awaitStream();
        String before = query("SELECT pg_current_wal_lsn()").get(0);
        String hasPassed =
                "FROM pg_replication_slots WHERE slot_name = 'orders' AND confirmed_flush_lsn > '" + before + "'";
        run("INSERT INTO other VALUES (1, 1)");
        Thread.sleep(3000);
        assertEquals(0, count(hasPassed));
        await("the slot", () -> {
            job.checkpoint();
            return count(hasPassed) == 1;
        });
    }

    /** The source confirms each checkpoint some checkpoints later. The first one is from before the stream, so it confirms nothing. */
    @Test
    void aCheckpointOfTheFirstReadDoesNotMoveTheSlot() throws Exception {
        moreOptions = ", 'scan.lsn-commit.checkpoints-num-delay' = '100'";
        define(true, "orders");
        job.start();
        awaitStream();
        String slot = "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE slot_name = 'orders'";
        List<String> before = query(slot);
        run("INSERT INTO orders VALUES (1, 1)");
        awaitExact("orders");
        while (!job.snapshot.endsWith("chk-101")) {
            job.checkpoint();
        }
        Thread.sleep(1500); // for a confirmation
        assertEquals(before, query(slot));
    }

    private void define(boolean chunks, String... tables) {
        Map<String, String> options = new TreeMap<>();
        for (String table : tables) {
            options.put(
                    table,
                    String.format(
                                    "'connector' = 'postgres-cdc', 'hostname' = '127.0.0.1', 'port' = '%s', 'username' = 'postgres',"
                                            + " 'password' = '%s', 'database-name' = 'postgres', 'schema-name' = 'public',"
                                            + " 'table-name' = '%s', 'slot.name' = '%<s', 'decoding.plugin.name' = '%s',"
                                            + " 'scan.incremental.snapshot.enabled' = '%s', 'scan.incremental.snapshot.chunk.size' = '300',"
                                            + " 'debezium.heartbeat.interval.ms' = '300', 'debezium.status.update.interval.ms' = '500'",
                                    PORT, PASSWORD, table, decoder, chunks)
                            + moreOptions);
        }
        job = new CopyJob(flink, directory, options);
    }

    /** The incremental source begins its stream after a checkpoint. */
    private void awaitStream() throws Exception {
        await("the stream", () -> {
            job.checkpoint();
            return count("FROM pg_replication_slots WHERE active AND slot_name = 'orders'") == 1;
        });
    }

    private void awaitExact(String table) throws Exception {
        Map<String, Integer> differences = new TreeMap<>();
        List<String> rows = query("SELECT id || ':' || coalesce(cents::text, 'null') FROM " + table);
        await(differences, () -> {
            assertTrue(job.runs());
            differences.clear();
            differences.putAll(CopyJob.readCopy(table));
            rows.forEach(row -> differences.merge(row, -1, (a, b) -> a + b == 0 ? null : a + b));
            if (!differences.isEmpty()
                    && count("FROM pg_replication_slots WHERE active AND slot_name = '" + table + "'") == 0) {
                job.checkpoint();
            }
            return differences.isEmpty();
        });
    }

    private void awaitNoConnection() throws Exception {
        List<String> left = new ArrayList<>();
        await(left, () -> {
            left.clear();
            left.addAll(query("SELECT application_name || ': ' || state || ': ' || left(query, 80) " + OTHERS));
            return left.isEmpty();
        });
    }

    private static Connection connect() throws SQLException {
        Properties login = new Properties();
        login.putAll(Map.of("user", "postgres", "password", PASSWORD, "ApplicationName", "test"));
        return driver.connect("jdbc:postgresql://127.0.0.1:" + PORT + "/postgres", login);
    }

    private void run(String sql) throws SQLException {
        run(database, sql);
    }

    private static void run(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private int count(String from) throws SQLException {
        return Integer.parseInt(query("SELECT count(*) " + from).get(0));
    }

    private List<String> query(String sql) throws SQLException {
        List<String> values = new ArrayList<>();
        try (Statement statement = database.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                values.add(rows.getString(1));
            }
        }
        return values;
    }
}
