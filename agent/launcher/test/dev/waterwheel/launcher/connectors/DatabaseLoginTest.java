package dev.waterwheel.launcher.connectors;

import static dev.waterwheel.internals.GraphMembers.NEW_OPERATOR_STATE;
import static dev.waterwheel.internals.GraphMembers.OPERATOR_UID;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverPropertyInfo;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.logging.Logger;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.OperatorStreamStateHandle;
import org.apache.flink.runtime.state.memory.ByteStreamStateHandle;
import org.junit.jupiter.api.Test;

/** Each connector for change capture asks its own database, with the source's settings. The driver only notes the login. */
class DatabaseLoginTest {
    private static String login;

    /** These classes have the names and fields of those in Flink CDC. */
    private static class Settings {
        final String hostname = "db";
        final int port = 5;
        final String username = "reader";
        final String password = "secret";
        final Map<String, String> dbzProperties = Map.of("database.ssl", "last");
    }

    private static final class PostgresSourceConfigFactory extends Settings {
        final String database = "a&b";
        final String slotName = "copy";
    }

    private static final class MySqlSourceConfigFactory extends Settings {
        final Map<String, String> jdbcProperties = Map.of("ssl", "first", "zone", "UTC");
        String serverIdRange;
    }

    private static final class DebeziumSourceFunction {
        final Properties properties = new Properties();

        DebeziumSourceFunction(String connector) {
            properties.putAll(Map.of("connector.class", connector, "database.hostname", "db", "database.port", "5"));
        }
    }

    @Test
    void theLoginIsThatOfTheSource() {
        assertEquals(
                "org.postgresql.Driver jdbc:postgresql://db:5/a%26b {connectTimeout=15, password=secret, socketTimeout=15, ssl=last, user=reader}",
                loginOf(new PostgresSourceConfigFactory(), "stream-split{\"lsn\":28}"));
        assertEquals(
                "com.mysql.cj.jdbc.Driver jdbc:mysql://db:5/ {connectTimeout=15000, password=secret, socketTimeout=15000, ssl=last, user=reader, zone=UTC}",
                loginOf(new MySqlSourceConfigFactory(), "binlog-split{\"file\":\"log.1\"}"));
        assertEquals(
                "com.mysql.cj.jdbc.Driver jdbc:mysql://db:5/ {connectTimeout=15000, socketTimeout=15000}",
                loginOf(new DebeziumSourceFunction("MySqlConnector"), "\"sourceOffset\":{\"file\":\"log.1\"}"));
    }

    @Test
    void noDatabaseIsAskedWithoutAPositionInItsLog() {
        assertEquals("", loginOf(new MySqlSourceConfigFactory(), "binlog-split{\"lsn\":28}"));
        assertEquals(Optional.empty(), watch(new DebeziumSourceFunction("OracleConnector")));
    }

    @Test
    void onlyASlotIsAskedBeforeTheStart() {
        AskedSource postgres = watch(new PostgresSourceConfigFactory()).orElseThrow();
        assertEquals("copy", postgres.facts().get("slot"));
        assertTrue(postgres.isAskedFirst());
        assertFalse(watch(new MySqlSourceConfigFactory()).orElseThrow().isAskedFirst());
    }

    @Test
    void aSlotIsClaimedWithoutItsName() {
        Claim slot = claimOf(new PostgresSourceConfigFactory()).orElseThrow();
        Map<String, Object> told = slot.describe();
        assertEquals(1172339609413901L, told.get("name"), "the hub computes the same for a run of release 1.0");
        assertFalse(told.toString().contains("copy") || told.containsKey("server"), told.toString());
        slot.identity = new Claim.Identity("system", "process", Set.of("copy"));
        assertEquals(true, slot.describe().get("exists"));
    }

    @Test
    void serverIdsAreClaimedAsRanges() {
        Claim range = claimOfIds("5400-5403").orElseThrow();
        Claim last = claimOfIds("5403").orElseThrow();
        assertTrue(range.overlaps(last) && last.overlaps(range));
        assertFalse(range.overlaps(claimOfIds("5404-5410").orElseThrow()));
        assertEquals(4L, range.describe().get("count"));
        assertEquals((Long) range.describe().get("address") + 3, last.describe().get("address"));
        assertEquals(Optional.empty(), claimOfIds(null));

        range.identity = new Claim.Identity("one", "one", Set.of());
        last.identity = new Claim.Identity("another", "another", Set.of());
        assertFalse(range.overlaps(last));
    }

    private static Optional<Claim> claimOfIds(String range) {
        MySqlSourceConfigFactory source = new MySqlSourceConfigFactory();
        source.serverIdRange = range;
        return claimOf(source);
    }

    private static Optional<Claim> claimOf(Object part) {
        return Connectors.ask(Connectors.SOURCES, connector -> connector.findClaim(part));
    }

    private static Optional<AskedSource> watch(Object part) {
        return Connectors.ask(Connectors.SOURCES, connector -> connector.watchPosition(part, null));
    }

    private static String loginOf(Object part, String split) {
        login = "";
        ClassLoader drivers = new ClassLoader() {
            @Override
            public Class<?> loadClass(String name) {
                login = name;
                return RefusingDriver.class;
            }
        };
        OperatorState saved = stateWith(split.getBytes(StandardCharsets.UTF_8));
        watch(part).orElseThrow().tryAsking(new Restore(saved, 1, true), saved, drivers);
        return login;
    }

    private static OperatorState stateWith(byte[] split) {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES + split.length)
                .putInt(split.length)
                .put(split)
                .array();
        var list = new OperatorStateHandle.StateMetaInfo(new long[] {0}, OperatorStateHandle.Mode.SPLIT_DISTRIBUTE);
        var handle = new OperatorStreamStateHandle(
                Map.of("SourceReaderState", list), new ByteStreamStateHandle("state", bytes));
        OperatorState state = OPERATOR_UID.isExpected()
                ? NEW_OPERATOR_STATE.call(OperatorState.class, null, null, new OperatorID(), 1, 1)
                : NEW_OPERATOR_STATE.call(OperatorState.class, new OperatorID(), 1, 1);
        state.putState(
                0,
                OperatorSubtaskState.builder().setManagedOperatorState(handle).build());
        return state;
    }

    public static final class RefusingDriver implements Driver {
        @Override
        public Connection connect(String url, Properties given) throws SQLException {
            login += " " + url + " " + new TreeMap<>(given);
            throw new SQLException("refused");
        }

        @Override
        public boolean acceptsURL(String url) {
            return true;
        }

        @Override
        public DriverPropertyInfo[] getPropertyInfo(String url, Properties given) {
            return new DriverPropertyInfo[0];
        }

        @Override
        public int getMajorVersion() {
            return 1;
        }

        @Override
        public int getMinorVersion() {
            return 0;
        }

        @Override
        public boolean jdbcCompliant() {
            return false;
        }

        @Override
        public Logger getParentLogger() {
            return Logger.getGlobal();
        }
    }
}
