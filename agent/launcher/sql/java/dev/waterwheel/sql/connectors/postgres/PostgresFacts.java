package dev.waterwheel.sql.connectors.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the catalogs of a database say about change capture. Each login may read them, from PostgreSQL 10 on. */
final class PostgresFacts {
    /** Amazon's servers give rights by these roles, since they have no superuser. */
    private static final String OF_SERVER = "SELECT current_setting('wal_level'),"
            + " current_setting('max_replication_slots')::int, current_setting('max_wal_senders')::int, rolname,"
            + " rolsuper OR EXISTS (SELECT 1 FROM pg_roles r WHERE r.rolname = 'rds_superuser' AND pg_has_role(r.oid, 'MEMBER')),"
            + " rolsuper OR rolreplication OR EXISTS (SELECT 1 FROM pg_roles r WHERE r.rolname = 'rds_replication'"
            + " AND pg_has_role(r.oid, 'MEMBER')), EXISTS (SELECT 1 FROM pg_roles r WHERE r.rolname = 'rds_replication'),"
            + " current_database(), has_database_privilege(current_database(), 'CREATE'),"
            + " EXISTS (SELECT 1 FROM pg_available_extensions WHERE name = 'decoderbufs')"
            + " FROM pg_roles WHERE rolname = current_user";

    private static final String OF_TABLES = "SELECT nspname, relname, relkind = 'p' OR relispartition, relkind = 'p',"
            + " relpersistence = 'u', relreplident = 'f', EXISTS (SELECT 1 FROM pg_index WHERE indrelid = c.oid"
            + " AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident)),"
            + " has_schema_privilege(n.oid, 'USAGE'), has_any_column_privilege(c.oid, 'SELECT'), pg_has_role(relowner, 'USAGE')"
            + " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p')"
            + " AND relpersistence <> 't' AND nspname NOT IN ('pg_catalog', 'information_schema') ORDER BY 1, 2";

    private static final String OF_PUBLICATIONS = "SELECT pubname, NOT puballtables AND pg_has_role(pubowner, 'USAGE'),"
            + " pubinsert AND pubupdate AND pubdelete, coalesce((to_jsonb(p) ->> 'pubviaroot')::boolean, false)"
            + " FROM pg_publication p";

    String walLevel = "";
    int mostSlots;
    int mostSenders;
    String login = "";
    boolean isSuperuser;
    boolean mayReplicate;
    boolean hasRoleForReplication;
    String database = "";
    boolean mayCreate;
    boolean hasDecoderbufs;
    final List<Table> tables = new ArrayList<>();
    final Map<String, Publication> publications = new HashMap<>();
    final Map<String, Slot> slots = new HashMap<>();

    /** The words that are names only in quotes. */
    final Set<String> keywords = new HashSet<>();

    static final class Table {
        String schema;
        String name;

        /** It is a partition, or has some. */
        boolean isPartitioned;

        boolean hasPartitions;
        boolean isUnlogged;
        boolean logsOldRows;
        boolean logsOldKeys;
        boolean mayUseSchema;
        boolean maySelect;
        boolean isOwned;
    }

    static final class Publication {
        /** The login may set its tables. */
        boolean mayAlter;

        boolean hasAllChanges;

        /** It gives the changes of a partition under the name of the whole table. */
        boolean isByRoot;

        /** Each as its schema and name. */
        final Set<List<String>> tables = new HashSet<>();
    }

    /** Both are null for a physical slot. */
    static final class Slot {
        String decoder;
        String database;
    }

    private interface RowReader {
        void read(ResultSet row) throws SQLException;
    }

    static PostgresFacts ask(Connection connection) throws SQLException {
        PostgresFacts facts = new PostgresFacts();
        try (Statement query = connection.createStatement()) {
            readEach(query, OF_SERVER, facts::readServer);
            readEach(query, OF_TABLES, facts::readTable);
            readEach(query, OF_PUBLICATIONS, facts::readPublication);
            readEach(query, "SELECT pubname, schemaname, tablename FROM pg_publication_tables", facts::readPublished);
            readEach(query, "SELECT slot_name, plugin, database FROM pg_replication_slots", facts::readSlot);
            readEach(
                    query,
                    "SELECT word FROM pg_get_keywords() WHERE catcode <> 'U'",
                    row -> facts.keywords.add(row.getString(1)));
        }
        return facts;
    }

    private static void readEach(Statement query, String sql, RowReader reader) throws SQLException {
        try (ResultSet rows = query.executeQuery(sql)) {
            while (rows.next()) {
                reader.read(rows);
            }
        }
    }

    private void readServer(ResultSet row) throws SQLException {
        walLevel = row.getString(1);
        mostSlots = row.getInt(2);
        mostSenders = row.getInt(3);
        login = row.getString(4);
        isSuperuser = row.getBoolean(5);
        mayReplicate = row.getBoolean(6);
        hasRoleForReplication = row.getBoolean(7);
        database = row.getString(8);
        mayCreate = row.getBoolean(9);
        hasDecoderbufs = row.getBoolean(10);
    }

    private void readTable(ResultSet row) throws SQLException {
        Table table = new Table();
        table.schema = row.getString(1);
        table.name = row.getString(2);
        table.isPartitioned = row.getBoolean(3);
        table.hasPartitions = row.getBoolean(4);
        table.isUnlogged = row.getBoolean(5);
        table.logsOldRows = row.getBoolean(6);
        table.logsOldKeys = row.getBoolean(7);
        table.mayUseSchema = row.getBoolean(8);
        table.maySelect = row.getBoolean(9);
        table.isOwned = row.getBoolean(10);
        tables.add(table);
    }

    private void readPublication(ResultSet row) throws SQLException {
        Publication publication = new Publication();
        publication.mayAlter = row.getBoolean(2);
        publication.hasAllChanges = row.getBoolean(3);
        publication.isByRoot = row.getBoolean(4);
        publications.put(row.getString(1), publication);
    }

    private void readPublished(ResultSet row) throws SQLException {
        Publication publication = publications.get(row.getString(1));
        if (publication != null) { // Another one was created between the two queries.
            publication.tables.add(List.of(row.getString(2), row.getString(3)));
        }
    }

    private void readSlot(ResultSet row) throws SQLException {
        Slot slot = new Slot();
        slot.decoder = row.getString(2);
        slot.database = row.getString(3);
        slots.put(row.getString(1), slot);
    }

    String quote(String name) {
        return name.matches("[a-z_][a-z0-9_]*") && !keywords.contains(name)
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }
}
