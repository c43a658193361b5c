package dev.waterwheel.launcher.connectors.mysql;

import static dev.waterwheel.launcher.connectors.cdc.CopyJob.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.waterwheel.launcher.connectors.cdc.CopyJob;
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
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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

/** Runs both sources against a real MySQL, which TestCopyCorrectionsOfMySQL in e2e/suite starts. Each argument "chunks" chooses one. */
@Tag("server")
class BinlogCorrectionsTest {
    private static final String PORT = System.getProperty("mysql.port");
    private static final int ROWS = 300;

    /** A checkpoint can come after each record. */
    private static final String SMALL_BATCHES = ", 'debezium.max.batch.size' = '1'";

    /** The connections since the start of the test. The server notices the end of a stream only when it next sends to it. */
    private static final String OTHERS =
            "SELECT concat(command, ': ', coalesce(info, '')) FROM information_schema.processlist"
                    + " WHERE user = 'root' AND id > connection_id() AND command NOT LIKE 'Binlog Dump%'";

    private static MiniCluster flink;
    private static Driver driver;

    @TempDir
    Path directory;

    private Connection database;
    private CopyJob job;

    @BeforeAll
    static void startFlink() throws Exception {
        driver = CopyJob.loadDriver("com.mysql.cj.jdbc.Driver");
        flink = CopyJob.startFlink();
    }

    @AfterAll
    static void stopFlink() throws Exception {
        flink.close();
    }

    @BeforeEach
    void createTables() throws Exception {
        database = connect();
        run("DROP TABLE IF EXISTS orders, other; CREATE TABLE orders (id BIGINT PRIMARY KEY, cents INT);"
                + " CREATE TABLE other LIKE orders; " + insert(1, ROWS));
    }

    @AfterEach
    void resetServer() throws Exception {
        CopyJob.nanosForARow = 0;
        job.cancel();
        if (query("SELECT @@gtid_mode").contains("ON")) {
            setGtidModes("ON_PERMISSIVE", "OFF_PERMISSIVE", "OFF");
        }
        run("SET GLOBAL binlog_group_commit_sync_delay = 0; RESET MASTER");
        database.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aRestoreAmidTheChangeOfAKeyGivesTheRestOnce(boolean chunks, boolean gtids) throws Exception {
        startStream(chunks, gtids, SMALL_BATCHES + ", 'debezium.heartbeat.interval.ms' = '50'");
        cancelAmidChangeOfKey();
        for (int millis :
                List.of(0, 2000, 0)) { // the second run gets only heartbeats, and the third stops as it starts
            job.start();
            awaitExact();
            Thread.sleep(millis);
            job.stop();
        }
        run(insert(0, 0));
        job.start();
        awaitExact();
    }

    /** Without the correction, the source gives the deletion again. It loses nothing. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStateRestoresWithAndWithoutTheCorrection(boolean chunks) throws Exception {
        startStream(chunks, false, SMALL_BATCHES);
        cancelAmidChangeOfKey();
        job.isCorrected = false;
        job.start();
        await("the last row", () -> CopyJob.readCopy("orders").containsKey(ROWS + 1000 + ":0"));
        Map<String, Integer> deletedTwice = findDifferences();
        assertEquals(1, deletedTwice.size());
        assertTrue(deletedTwice.keySet().iterator().next().matches("\\d{1,3}:0"), deletedTwice::toString);

        cancelAmid(insert(2001, 2000 + ROWS));
        job.isCorrected = true;
        job.start();
        await("the same copy", () -> findDifferences().equals(deletedTwice));
    }

    @Test
    void aRestoreAmidAnXaTransactionGivesTheRestOnce() throws Exception {
        startStream(true, false, SMALL_BATCHES);
        cancelAmid("XA START 'x'; " + insert(1001, 1000 + ROWS) + "; XA END 'x'; XA COMMIT 'x' ONE PHASE");
        job.start();
        awaitExact();
    }

    /** The first transaction has no earlier id. The second one meets the comparison with the start. */
    @Test
    void aSourceThatBeginsAtAnAddressIsRestoredAmidTransactionsWithIds() throws Exception {
        setGtidModes("OFF_PERMISSIVE", "ON_PERMISSIVE", "ON");
        run("DELETE FROM orders; FLUSH BINARY LOGS");
        define(
                true,
                SMALL_BATCHES + ", 'scan.startup.mode' = 'specific-offset', 'scan.startup.specific-offset.pos' = '4',"
                        + " 'scan.startup.specific-offset.file' = '"
                        + query("SHOW MASTER STATUS").get(0) + "'");
        job.start();
        for (int first : List.of(1, 1001, 2001)) {
            cancelAmid(insert(first, first + ROWS));
            job.start();
            awaitExact();
        }
    }

    /** The client takes its connection as lost when the job has taken no row for a while. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConnectionThatIsRenewedAmidATransactionGivesTheRestOnce(boolean gtids) throws Exception {
        startStream(
                true,
                gtids,
                SMALL_BATCHES
                        + ", 'debezium.max.queue.size' = '16', 'debezium.connect.keep.alive.interval.ms' = '1000'");
        CopyJob.nanosForARow = 10_000_000;
        run(insert(1001, 4000));
        await("the second event", () -> CopyJob.readCopy("orders").size() > ROWS + 700);
        CopyJob.nanosForARow = 0;
        awaitExact();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStopUnderABacklogTakesSeconds(boolean chunks) throws Exception {
        startStream(chunks, false, ", 'debezium.max.batch.size' = '100', 'debezium.max.queue.size' = '200'");
        CopyJob.nanosForARow = 1_000_000;
        run(insert(1001, 40_000));
        await("the backlog", () -> CopyJob.readCopy("orders").size() > 2000);
        long began = System.nanoTime();
        job.stop();
        Duration stop = Duration.ofNanos(System.nanoTime() - began);
        assertTrue(stop.toSeconds() < 20, "The stop took " + stop);
        assertTrue(CopyJob.readCopy("orders").size() < 39_000, "The stop was not under a backlog");
        awaitNoConnection();

        CopyJob.nanosForARow = 0;
        job.start();
        awaitExact();
        job.cancel();
        awaitNoConnection();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTruncateOfTheJobsTableGetsIntoTheNextCheckpoint(boolean chunks) throws Exception {
        startStream(chunks, false, "");
        run("TRUNCATE other; ALTER TABLE orders COMMENT 'TRUNCATE'; " + insert(0, 0));
        awaitExact();
        assertFalse(readCheckpoint().contains("\"truncated\""));
        run("/* all */ truncate table `orders`");
        await("the TRUNCATE", () -> readCheckpoint().contains("\"truncated\":\"shop.orders\""));
    }

    /** Each commit waits between its entry in the log and its end, and each one changes a row in each chunk. */
    @Test
    void theFirstReadHasTheChangesThatWereLoggedButNotYetVisible() throws Exception {
        run("SET GLOBAL binlog_group_commit_sync_delay = 400000");
        define(true, ", 'scan.incremental.snapshot.chunk.size' = '100'");
        AtomicBoolean writes = new AtomicBoolean(true);
        FutureTask<Void> writer = new FutureTask<>(() -> {
            try (Connection connection = connect();
                    Statement statement = connection.createStatement()) {
                for (int i = 0; writes.get(); i++) {
                    statement.execute("UPDATE orders SET cents = cents + 1 WHERE id % 100 = " + i % 100);
                }
            }
            return null;
        });
        new Thread(writer).start();
        try {
            job.start();
            await("the chunks", () -> CopyJob.readCopy("orders").size() >= ROWS);
        } finally {
            writes.set(false);
        }
        writer.get();
        run(insert(0, 0));
        awaitStream();
    }

    private void define(boolean chunks, String moreOptions) {
        String options = String.format(
                "'connector' = 'mysql-cdc', 'hostname' = '127.0.0.1', 'port' = '%s', 'username' = 'root', 'password' = '',"
                        + " 'database-name' = 'shop', 'table-name' = 'orders', 'server-time-zone' = 'UTC',"
                        + " 'scan.incremental.snapshot.enabled' = '%s'",
                PORT, chunks);
        job = new CopyJob(flink, directory, Map.of("orders", options + moreOptions));
        job.parallelism = 1;
    }

    private void startStream(boolean chunks, boolean gtids, String moreOptions) throws Exception {
        if (gtids) {
            setGtidModes("OFF_PERMISSIVE", "ON_PERMISSIVE", "ON");
            run("INSERT INTO other VALUES (1, 1)");
        }
        define(chunks, moreOptions);
        job.start();
        awaitExact();
        run(insert(-1, -1));
        awaitStream();
    }

    private void setGtidModes(String... modes) throws SQLException {
        run("SET GLOBAL enforce_gtid_consistency = ON");
        for (String mode : modes) {
            run("SET GLOBAL gtid_mode = " + mode);
        }
    }

    /** Leaves a checkpoint that has the deletion of a row under its old key, and lacks the insertion. */
    private void cancelAmidChangeOfKey() throws Exception {
        int rows = CopyJob.readCopy("orders").size();
        CopyJob.nanosForARow = 100_000_000;
        run("UPDATE orders SET id = id + 1000 WHERE id > 0");
        await("half of a row", () -> {
            Thread.sleep(ThreadLocalRandom.current().nextInt(200)); // or each checkpoint would meet the same half
            job.checkpoint();
            return CopyJob.savedRows == rows - 1;
        });
        cancel();
    }

    /** Takes a transaction that adds many rows. */
    private void cancelAmid(String transaction) throws Exception {
        int rows = CopyJob.readCopy("orders").size();
        CopyJob.nanosForARow = 100_000_000;
        run(transaction);
        await("a part of the rows", () -> {
            job.checkpoint();
            return CopyJob.savedRows > rows;
        });
        assertTrue(CopyJob.savedRows < rows + ROWS, "The checkpoint was not amid the transaction");
        cancel();
    }

    private void cancel() throws Exception {
        CopyJob.nanosForARow = 0;
        job.cancel();
    }

    private String readCheckpoint() throws Exception {
        job.checkpoint();
        return Files.readString(Path.of(URI.create(job.snapshot)).resolve("_metadata"), StandardCharsets.ISO_8859_1);
    }

    /** The source with chunks begins its stream after a checkpoint. */
    private void awaitStream() throws Exception {
        Map<String, Integer> differences = new TreeMap<>();
        await(differences, () -> {
            job.checkpoint();
            return isExact(differences);
        });
    }

    private void awaitNoConnection() throws Exception {
        List<String> left = new ArrayList<>();
        await(left, () -> {
            left.clear();
            return !left.addAll(query(OTHERS));
        });
    }

    private void awaitExact() throws Exception {
        Map<String, Integer> differences = new TreeMap<>();
        await(differences, () -> isExact(differences));
    }

    private boolean isExact(Map<String, Integer> differences) throws Exception {
        differences.clear();
        differences.putAll(findDifferences());
        return differences.isEmpty();
    }

    private Map<String, Integer> findDifferences() throws Exception {
        assertTrue(job.runs());
        Map<String, Integer> differences = CopyJob.readCopy("orders");
        for (String row : query("SELECT concat(id, ':', cents) FROM orders")) {
            differences.merge(row, -1, (a, b) -> a + b == 0 ? null : a + b);
        }
        return differences;
    }

    private static String insert(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(id -> "(" + id + ", 0)")
                .collect(Collectors.joining(", ", "INSERT INTO orders VALUES ", ""));
    }

    private static Connection connect() throws SQLException {
        return driver.connect(
                "jdbc:mysql://127.0.0.1:" + PORT + "/shop?user=root&allowMultiQueries=true", new Properties());
    }

    private void run(String sql) throws SQLException {
        try (Statement statement = database.createStatement()) {
            statement.execute(sql);
        }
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
