package dev.waterwheel.launcher.connectors.mysql;

import static dev.waterwheel.internals.ConnectorMembers.JDBC_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.SERVER_IDS;

import dev.waterwheel.launcher.connectors.Claim;
import dev.waterwheel.launcher.connectors.cdc.FirstRead;
import dev.waterwheel.launcher.connectors.cdc.LogSource;
import dev.waterwheel.launcher.connectors.cdc.TableFilter;
import dev.waterwheel.launcher.connectors.mysql.hooks.BinlogPosition;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/** A source that reads MySQL's binary log. */
final class BinlogSource extends LogSource {
    private static final String ID = DATABASE + "server.id";

    BinlogSource(Object part) {
        super(part, Map.of(JDBC_SETTINGS, DATABASE, SERVER_IDS, ID), "file");
    }

    /** A source without the option draws its id at each start, and claims none. */
    Optional<Claim> claim() {
        return Optional.ofNullable(settings.getProperty(ID)).map(range -> {
            String[] ends = range.split("-");
            long first = Long.parseLong(ends[0].trim());
            return Claim.ofNumbers("server-id", this, first, Long.parseLong(ends[ends.length - 1].trim()));
        });
    }

    @Override
    public Claim.Identity identify(ClassLoader classes) throws Exception {
        try (Connection database = connect(classes);
                ResultSet server = query(database, "SELECT @@global.server_uuid")) {
            server.next();
            return new Claim.Identity(server.getString(1), server.getString(1), Set.of());
        }
    }

    @Override
    protected Connection connect(String server, Properties login, ClassLoader classes) throws Exception {
        return open("com.mysql.cj.jdbc.Driver", "jdbc:mysql:" + server, login, PATIENCE.toMillis(), classes);
    }

    /** With ids of transactions, a missing file proves nothing: another server has other names. */
    @Override
    protected void askLog(Connection database, String offset, boolean isFirst) throws SQLException {
        noteOffset(offset);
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

    @Override
    public boolean isWatched() {
        return true;
    }

    @Override
    protected void noteOffset(String offset) {
        tellTruncate(
                "TableTruncated",
                valueOf(BinlogPosition.TRUNCATED, offset),
                valueOf(BinlogPosition.TRUNCATED_AT, offset));
    }

    @Override
    protected boolean hasQuestions(FirstRead read) {
        return read.needsEstimate();
    }

    @Override
    protected void lookAt(Connection database, FirstRead read) throws SQLException {
        read.noteEstimate(estimateRows(database));
    }

    /** It lists the names first, since MySQL may open each table of which it is asked the size. */
    private long estimateRows(Connection database) throws SQLException {
        TableFilter filter = new TableFilter(settings);
        long rows = 0;
        try (ResultSet table = query(
                database,
                "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'BASE TABLE'")) {
            while (table.next()) {
                if (filter.includes(table.getString(1), table.getString(2))) {
                    rows += estimateRows(database, table.getString(1), table.getString(2));
                }
            }
        }
        return rows;
    }

    private static long estimateRows(Connection database, String schema, String table) throws SQLException {
        try (ResultSet size = query(
                database,
                "SELECT table_rows FROM information_schema.tables WHERE table_schema = ? AND table_name = ?",
                schema,
                table)) {
            return size.next() ? size.getLong(1) : 0;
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
}
