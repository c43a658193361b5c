package dev.waterwheel.launcher.connectors.cdc;

import static dev.waterwheel.internals.ConnectorMembers.DATABASE_NAME;
import static dev.waterwheel.internals.ConnectorMembers.DEBEZIUM_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.FUNCTION_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.HOSTNAME;
import static dev.waterwheel.internals.ConnectorMembers.JDBC_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.PASSWORD;
import static dev.waterwheel.internals.ConnectorMembers.PORT;
import static dev.waterwheel.internals.ConnectorMembers.SLOT_NAME;
import static dev.waterwheel.internals.ConnectorMembers.USERNAME;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.launcher.connectors.AskedSource;
import dev.waterwheel.launcher.connectors.Restore;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** A source of Flink CDC that reads the log of PostgreSQL or MySQL. It asks with the source's own login. */
public final class LogSource extends AskedSource {
    private static final String FUNCTION = "DebeziumSourceFunction";
    private static final String OF_POSTGRES = "PostgresSourceConfigFactory";
    private static final String OF_MYSQL = "MySqlSourceConfigFactory";
    private static final String DATABASE = "database.";
    private static final String SLOT = "slot.name";

    /** Works on a standby too, and on a server without the column wal_status. */
    private static final String OF_SLOT = "SELECT s.confirmed_flush_lsn - '0/0', to_jsonb(s) ->> 'wal_status',"
            + " CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0'"
            + " FROM (SELECT 1) one LEFT JOIN pg_replication_slots s ON s.slot_name = ?";

    private static final String IS_UNUSED =
            "SELECT total_txns = 0 AND stats_reset IS NULL FROM pg_stat_replication_slots WHERE slot_name = ?";

    /** With Debezium's names. */
    private final Properties settings;

    private final boolean isPostgres;

    private LogSource(Properties settings, boolean isPostgres) {
        this.settings = settings;
        this.isPostgres = isPostgres;
        if (isPostgres) {
            tell("slot", slot());
        }
    }

    public static boolean fits(Object part) {
        String name = part.getClass().getName();
        return List.of(FUNCTION, OF_POSTGRES, OF_MYSQL).contains(name.substring(name.lastIndexOf('.') + 1));
    }

    /** Null: it reads another kind of database. */
    public static LogSource of(Object part) {
        Properties settings = new Properties();
        String connector = part.getClass().getName();
        if (connector.endsWith(FUNCTION)) {
            settings.putAll((Properties) FUNCTION_SETTINGS.get(part));
            connector = settings.getProperty("connector.class", "");
        } else {
            Map.of(HOSTNAME, "hostname", PORT, "port", USERNAME, "user", PASSWORD, "password", DATABASE_NAME, "dbname")
                    .forEach((field, name) -> copy(field.ofAny(part), DATABASE + name, settings));
            copy(SLOT_NAME.ofAny(part), SLOT, settings);
            copyAll(JDBC_SETTINGS.ofAny(part), DATABASE, settings);
            copyAll(DEBEZIUM_SETTINGS.ofAny(part), "", settings);
        }
        boolean isPostgres = connector.contains("Postgres");
        return isPostgres || connector.contains("MySql") ? new LogSource(settings, isPostgres) : null;
    }

    private static void copy(Object value, String name, Properties to) {
        if (value != null) {
            to.put(name, value.toString());
        }
    }

    private static void copyAll(Object properties, String prefix, Properties to) {
        if (properties instanceof Map) {
            ((Map<?, ?>) properties).forEach((name, value) -> copy(value, prefix + name, to));
        }
    }

    private String slot() {
        return settings.getProperty(SLOT, "debezium");
    }

    /** The connector creates a slot that is missing. */
    @Override
    public boolean isAskedFirst() {
        return isPostgres;
    }

    @Override
    public String positionIn(OperatorState state) throws IOException {
        String offset = offsetIn(state);
        return valueOf(isPostgres ? "lsn" : "file", offset).isEmpty() ? null : offset;
    }

    @Override
    public void ask(Restore restore, ClassLoader classes) throws Exception {
        String offset = positionIn(restore.saved);
        if (offset == null) {
            return;
        }
        try (Connection database = connect(classes)) {
            if (isPostgres) {
                askSlot(database, offset, restore.isFirst);
            } else {
                askBinlog(database, offset);
            }
        }
    }

    /** The JSON of the saved offset; empty: the source still reads its table. Each kind of source has a state of its own. */
    private static String offsetIn(OperatorState saved) throws IOException {
        for (String state : List.of("offset-states", "SourceReaderState")) {
            for (ByteBuffer element : elements(saved, state)) {
                String offset =
                        offsetIn(StandardCharsets.ISO_8859_1.decode(element).toString());
                if (!offset.isEmpty()) {
                    return offset;
                }
            }
        }
        return "";
    }

    public static String offsetIn(String element) {
        Matcher found = Pattern.compile("(?s)(?:\"sourceOffset\"|stream-split|binlog-split).{0,16}?(\\{\"[^}]*})")
                .matcher(element);
        return found.find() ? found.group(1) : "";
    }

    public static String valueOf(String name, String offset) {
        Matcher found =
                Pattern.compile("\"" + name + "\":(?:\"([^\"]*)\"|(\\d+))").matcher(offset);
        return !found.find() ? "" : found.group(found.group(1) != null ? 1 : 2);
    }

    private Connection connect(ClassLoader classes) throws ReflectiveOperationException, SQLException {
        Properties login = new Properties();
        settings.stringPropertyNames().stream()
                .filter(name -> name.startsWith(DATABASE))
                .forEach(name -> login.put(name.substring(DATABASE.length()), settings.getProperty(name)));
        String url = "//" + login.remove("hostname") + ":" + login.remove("port") + "/"
                + (isPostgres ? URLEncoder.encode((String) login.remove("dbname"), StandardCharsets.UTF_8) : "");
        String patience = Long.toString(isPostgres ? PATIENCE.toSeconds() : PATIENCE.toMillis());
        login.putAll(Map.of("connectTimeout", patience, "socketTimeout", patience));
        String driver = isPostgres ? "org.postgresql.Driver" : "com.mysql.cj.jdbc.Driver";
        return ((Driver) Classes.instantiate(driver, classes))
                .connect((isPostgres ? "jdbc:postgresql:" : "jdbc:mysql:") + url, login);
    }

    /**
     * A slot that is ahead proves no gap, since the driver also confirms parts of the log that have no change for the job. It
     * is one if the job goes back to an older snapshot, which the agent knows, or if the slot has been created again. A new
     * slot has no statistics, but neither has any slot after a crash of the server.
     */
    private void askSlot(Connection database, String offset, boolean isFirst) throws SQLException {
        long saved = Long.parseLong(valueOf("lsn", offset));
        try (ResultSet slot = query(database, OF_SLOT, slot())) {
            slot.next();
            long ahead = slot.getLong(1) - saved;
            boolean hasStreamed = !valueOf("lsn_proc", offset).isEmpty();
            if (slot.getObject(1) == null || "lost".equals(slot.getString(2))) {
                tellLostPosition("SlotLost", slot(), saved, Math.max(slot.getLong(3) - saved, 0), 0);
            } else if (ahead > 0 && isFirst) {
                if (hasStreamed && isUnused(database)) {
                    tellSuspicion("SlotUnused", slot(), saved, ahead);
                } else {
                    tellLostPosition("SlotAhead", slot(), saved, ahead, 0);
                }
            }
        }
    }

    private boolean isUnused(Connection database) throws SQLException {
        if (database.getMetaData().getDatabaseMajorVersion() < 14) {
            return false;
        }
        try (ResultSet slot = query(database, IS_UNUSED, slot())) {
            return slot.next() && slot.getBoolean(1);
        }
    }

    /** With ids of transactions, a missing file proves nothing: another server has other names. */
    private void askBinlog(Connection database, String offset) throws SQLException {
        String file = valueOf("file", offset);
        String transactions = valueOf("gtids", offset).replace("\\n", "");
        boolean isThere;
        if (transactions.isEmpty()) {
            isThere = hasFile(database, file);
        } else {
            try (ResultSet answer = query(database, "SELECT @@global.gtid_purged")) {
                answer.next();
                Gtids saved = new Gtids(transactions);
                Gtids purged = new Gtids(answer.getString(1));
                isThere = !saved.lacksLaterOf(purged);
                if (isThere && !saved.namesEachServerOf(purged) && !hasFile(database, file)) {
                    tellSuspicion("OtherServer", file, offset, 0);
                }
            }
        }
        if (!isThere) {
            tellLostPosition("BinlogPurged", file, offset, 0, 0);
        }
    }

    private static boolean hasFile(Connection database, String file) throws SQLException {
        try (ResultSet files = query(database, "SHOW BINARY LOGS")) {
            while (files.next()) {
                if (files.getString(1).equals(file)) {
                    return true;
                }
            }
            return false;
        }
    }

    private static ResultSet query(Connection database, String sql, String... values) throws SQLException {
        PreparedStatement query = database.prepareStatement(sql);
        query.closeOnCompletion();
        for (int i = 0; i < values.length; i++) {
            query.setString(i + 1, values[i]);
        }
        return query.executeQuery();
    }
}
