package dev.waterwheel.launcher.connectors.postgres;

import static dev.waterwheel.internals.ConnectorMembers.DATABASE_NAME;
import static dev.waterwheel.internals.ConnectorMembers.PLUGIN_NAME;
import static dev.waterwheel.internals.ConnectorMembers.SLOT_NAME;

import dev.waterwheel.launcher.connectors.Claim;
import dev.waterwheel.launcher.connectors.cdc.FirstRead;
import dev.waterwheel.launcher.connectors.cdc.LogSource;
import dev.waterwheel.launcher.connectors.postgres.hooks.LogPosition;
import dev.waterwheel.launcher.connectors.postgres.hooks.Retraction;
import dev.waterwheel.launcher.patch.Patches;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

/** A source that reads PostgreSQL's log through a replication slot. */
final class SlotSource extends LogSource {
    private static final String SLOT = "slot.name";

    /** Works on a standby too, and on a server without the column wal_status. */
    private static final String OF_SLOT = "SELECT s.confirmed_flush_lsn - '0/0', to_jsonb(s) ->> 'wal_status',"
            + " CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END - '0/0'"
            + " FROM (SELECT 1) one LEFT JOIN pg_replication_slots s ON s.slot_name = ?";

    private static final String IS_UNUSED =
            "SELECT total_txns = 0 AND stats_reset IS NULL FROM pg_stat_replication_slots WHERE slot_name = ?";

    /** Each login may ask this. The time is a number, since its text depends on the session's time zone. */
    private static final String IDENTITY = "SELECT system_identifier, extract(epoch FROM pg_postmaster_start_time()),"
            + " (SELECT coalesce(string_agg(slot_name, ' '), '') FROM pg_replication_slots) FROM pg_control_system()";

    private final String slotName;
    private final DatabaseWatch watch;
    private final boolean retracts;

    SlotSource(Object part) {
        super(part, Map.of(DATABASE_NAME, DATABASE + "dbname", SLOT_NAME, SLOT, PLUGIN_NAME, "plugin.name"), "lsn");
        slotName = settings.getProperty(SLOT, "debezium");
        tell("slot", slotName);
        tell(
                "database",
                settings.getProperty(DATABASE + "hostname") + ":" + settings.getProperty(DATABASE + "port") + "/"
                        + settings.getProperty(DATABASE + "dbname"));
        watch = new DatabaseWatch(slotName, settings, this::tell);
        retracts = isWithoutChunks(part)
                && Retraction.suits(settings)
                && Patches.isInForce(part, Corrections.COORDINATOR, Retraction.class);
    }

    Claim claim() {
        return Claim.ofName(SLOT, this, slotName);
    }

    @Override
    public Claim.Identity identify(ClassLoader classes) throws Exception {
        try (Connection database = connect(classes);
                ResultSet server = query(database, IDENTITY)) {
            server.next();
            String system = server.getString(1);
            return new Claim.Identity(
                    system,
                    system + " " + server.getString(2),
                    Set.of(server.getString(3).split(" ")));
        }
    }

    /** The connector creates a slot that is missing. */
    @Override
    public boolean isAskedFirst() {
        return true;
    }

    @Override
    public boolean isWatched() {
        return true;
    }

    @Override
    protected boolean retractsOldRows() {
        return retracts;
    }

    @Override
    protected void lookAt(Connection database, FirstRead read) throws SQLException {
        watch.look(database, read);
    }

    @Override
    protected Connection connect(String server, Properties login, ClassLoader classes) throws Exception {
        String database = URLEncoder.encode((String) login.remove("dbname"), StandardCharsets.UTF_8);
        return open(
                "org.postgresql.Driver", "jdbc:postgresql:" + server + database, login, PATIENCE.toSeconds(), classes);
    }

    /**
     * A corrected source confirms only what its checkpoints have, so a slot that is ahead of it is a gap. For an offset that was saved
     * without {@link Corrections}, that proves nothing: the driver also confirms parts of the log that have no change for the job. It
     * is one if the job goes back to an older snapshot, which the agent knows, or if the slot has been created again. A new
     * slot has no statistics, but neither has any slot after a crash of the server.
     */
    @Override
    protected void askLog(Connection database, String offset, boolean isFirst) throws SQLException {
        noteOffset(offset);
        boolean isCorrected = !valueOf(LogPosition.RECORDS, offset).isEmpty();
        long committed = isCorrected ? Long.parseLong("0" + valueOf("lsn_commit", offset)) : 0;
        long saved = Math.max(Long.parseLong(valueOf("lsn", offset)), committed);
        try (ResultSet slot = query(database, OF_SLOT, slotName)) {
            slot.next();
            long ahead = slot.getLong(1) - saved;
            boolean hasStreamed = !valueOf("lsn_proc", offset).isEmpty();
            if (slot.getObject(1) == null || "lost".equals(slot.getString(2))) {
                tellLostPosition("SlotLost", slotName, saved, Math.max(slot.getLong(3) - saved, 0), 0);
            } else if (ahead > 0 && isFirst) {
                if (isCorrected) {
                    tellLostPosition("SlotMoved", slotName, saved, ahead, 0);
                } else if (hasStreamed && isUnused(database)) {
                    tellSuspicion("SlotUnused", slotName, saved, ahead);
                } else {
                    tellLostPosition("SlotAhead", slotName, saved, ahead, 0);
                }
            }
        }
    }

    @Override
    protected void noteOffset(String offset) {
        tellTruncate("Truncated", slotName, valueOf(LogPosition.TRUNCATE, offset));
        if (!valueOf(Retraction.INCOMPLETE, offset).isEmpty()) {
            tell("leftOldRows", true);
        }
    }

    private boolean isUnused(Connection database) throws SQLException {
        if (database.getMetaData().getDatabaseMajorVersion() < 14) {
            return false;
        }
        try (ResultSet slot = query(database, IS_UNUSED, slotName)) {
            return slot.next() && slot.getBoolean(1);
        }
    }
}
