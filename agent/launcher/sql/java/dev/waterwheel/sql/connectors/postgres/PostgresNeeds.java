package dev.waterwheel.sql.connectors.postgres;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.connectors.cdc.CaptureOptions;
import dev.waterwheel.sql.connectors.cdc.Preparation;
import dev.waterwheel.sql.connectors.postgres.PostgresFacts.Publication;
import dev.waterwheel.sql.connectors.postgres.PostgresFacts.Slot;
import dev.waterwheel.sql.connectors.postgres.PostgresFacts.Table;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides what PostgreSQL lacks for some captured tables. Its statements work in their order, and refuse no application's write. */
final class PostgresNeeds {
    private static final String TABLE = "table-name";
    private static final String RESTART = " (restart the server after the statement)";

    private final PostgresFacts facts;
    private final Preparation preparation = new Preparation();

    /** The publications that a statement of this refusal creates, and the tables that its statements publish. */
    private final Set<String> created = new HashSet<>();

    private final Set<List<Object>> published = new HashSet<>();

    /** The table of the script that is being judged, and its options. */
    private UsedTable source;

    private PostgresCapture capture;

    private PostgresNeeds(PostgresFacts facts) {
        this.facts = facts;
    }

    static List<Finding> judge(PostgresFacts facts, List<UsedTable> sources) {
        PostgresNeeds needs = new PostgresNeeds(facts);
        for (UsedTable source : sources) {
            needs.source = source;
            needs.capture = new PostgresCapture(source.options);
            needs.checkSource(sources);
        }
        String database = CaptureOptions.show(sources.get(0), "database-name", facts.quote(facts.database));
        return needs.preparation.conclude(sources, " in database " + database);
    }

    private void checkSource(List<UsedTable> all) {
        if (capture.readsLog) {
            checkServer();
            checkDecoder();
            checkSlot();
            checkRoom(all);
        }
        if (CaptureOptions.hasOwnFilter(source.options)) {
            preparation.doubt(source, "options of Debezium choose its tables, so those were not checked");
            return;
        }
        List<Table> tables = facts.tables.stream().filter(capture::includes).collect(Collectors.toList());
        if (tables.isEmpty()) {
            preparation.doubt(source, "the database has no table that fits 'schema-name' and 'table-name' yet");
        }
        tables.forEach(this::checkTable);
        if (capture.usesPublication()) {
            checkPublication(tables);
        }
        if (capture.usesPublication() && capture.creation.equals("filtered")) {
            checkOthersStayPublished(all);
        }
    }

    private void checkServer() {
        if (!facts.walLevel.equals("logical")) {
            require(
                    "hostname",
                    "the server has wal_level = " + facts.walLevel + RESTART,
                    "ALTER SYSTEM SET wal_level = logical");
        }
        if (!facts.mayReplicate) {
            require(
                    "username",
                    "the login may not read the log",
                    facts.hasRoleForReplication
                            ? "GRANT rds_replication TO " + showLogin()
                            : "ALTER ROLE " + showLogin() + " REPLICATION");
        }
    }

    /** Only the creation of a slot proves that a library loads, and a check creates none. */
    private void checkDecoder() {
        boolean isBuiltIn = capture.decoder.equals(PostgresCapture.BUILT_IN_DECODER);
        if (capture.backfills && !isBuiltIn && !facts.slots.containsKey(capture.slot)) {
            require(
                    capture.decoderKey,
                    "with this decoder the incremental source can lose changes in its first read, so set '"
                            + capture.decoderKey + "' = 'pgoutput', or use the default source",
                    "");
            return;
        }
        boolean isInUse = facts.slots.values().stream().anyMatch(slot -> capture.decoder.equals(slot.decoder));
        if (isInUse || isBuiltIn) {
            return;
        }
        if (!capture.decoder.equals("decoderbufs")) {
            preparation.doubt(source, "whether the server has its decoder; each server has pgoutput");
        } else if (!facts.hasDecoderbufs) {
            require(
                    capture.decoderKey,
                    "the server lacks the decoder decoderbufs, so set '" + capture.decoderKey + "' = 'pgoutput'",
                    "");
        }
    }

    private void checkSlot() {
        Slot slot = facts.slots.get(capture.slot);
        if (slot == null || capture.decoder.equals(slot.decoder) && facts.database.equals(slot.database)) {
            return;
        }
        String name = CaptureOptions.show(source, capture.slotKey, capture.slot);
        String reason = facts.database.equals(slot.database)
                ? "the decoder " + slot.decoder + ", so choose another name, or, if no job needs its changes,"
                        + " run SELECT pg_drop_replication_slot('" + name + "')"
                : "another database or a standby, so choose another name";
        require(capture.slotKey, "the slot " + name + " exists for " + reason, "");
    }

    /** Both numbers are the least that the job needs. Senders of the run that works become free at its stop. */
    private void checkRoom(List<UsedTable> all) {
        List<PostgresCapture> readers = all.stream()
                .map(table -> new PostgresCapture(table.options))
                .filter(reader -> reader.readsLog)
                .collect(Collectors.toList());
        List<PostgresCapture> fresh = readers.stream()
                .filter(reader -> !facts.slots.containsKey(reader.slot))
                .collect(Collectors.toList());
        long wanted =
                fresh.size() + fresh.stream().filter(reader -> reader.backfills).count();
        long free = facts.mostSlots - facts.slots.size();
        if (wanted > free && !facts.slots.containsKey(capture.slot)) {
            require(
                    capture.slotKey,
                    "the server has " + free + " free replication slots, and the job needs " + wanted + RESTART,
                    "ALTER SYSTEM SET max_replication_slots = " + (facts.slots.size() + wanted));
        }
        if (readers.size() > facts.mostSenders) {
            require(
                    "hostname",
                    "the server has max_wal_senders = " + facts.mostSenders + RESTART,
                    "ALTER SYSTEM SET max_wal_senders = " + (facts.slots.size() + wanted));
        }
    }

    private void checkTable(Table table) {
        String name = showTable(table);
        if (capture.readsRows && !table.mayUseSchema) {
            require(
                    "username",
                    "the login may not read " + name,
                    "GRANT USAGE ON SCHEMA " + showSchema(table) + " TO " + showLogin());
        }
        if (capture.readsRows && !table.maySelect) {
            require("username", "the login may not read " + name, "GRANT SELECT ON " + name + " TO " + showLogin());
        }
        if (!capture.readsLog || table.hasPartitions) {
            return;
        }
        if (table.isUnlogged) {
            require(TABLE, "the log has no change of " + name, "ALTER TABLE " + name + " SET LOGGED");
        }
        if (!table.logsOldRows && (capture.needsOldRows || !table.logsOldKeys)) {
            require(
                    TABLE,
                    "the log lacks the old rows of " + name
                            + (table.logsOldKeys ? " (only 'changelog-mode' = 'upsert' needs none)" : ""),
                    "ALTER TABLE " + name + " REPLICA IDENTITY FULL");
        }
    }

    private void checkPublication(List<Table> tables) {
        Publication publication = facts.publications.get(capture.publication);
        if (!capture.publication.equals(capture.publication.toLowerCase(Locale.ROOT))) {
            require(PostgresCapture.PUBLICATION, "Debezium finds no publication with a capital in its name", "");
        } else if (publication == null) {
            checkCreation(tables);
        } else if (capture.creation.equals("filtered")) {
            checkFiltered(publication.mayAlter, tables);
        } else {
            if (!publication.hasAllChanges) {
                preparation.doubt(source, "whether it gets all changes, since its publication leaves out some kinds");
            }
            tables.forEach(table -> checkMember(publication, table));
        }
    }

    private void checkCreation(List<Table> tables) {
        if (capture.creation.equals("filtered")) {
            checkFiltered(facts.mayCreate, tables);
        } else if (capture.creation.equals("disabled") || !facts.isSuperuser) {
            String reason = "the publication " + showPublication() + " is missing, and the "
                    + (capture.creation.equals("disabled") ? "job" : "login") + " may not create it";
            if (tables.isEmpty() && created.add(capture.publication)) {
                require(PostgresCapture.PUBLICATION, reason, "CREATE PUBLICATION " + showPublication());
            }
            tables.forEach(table -> publish(table, reason));
        }
    }

    /** In this mode Debezium sets the tables of the publication at each start. */
    private void checkFiltered(boolean mayChange, List<Table> tables) {
        if (!mayChange || !facts.isSuperuser && !tables.stream().allMatch(table -> table.isOwned)) {
            require(
                    PostgresCapture.CREATION,
                    "the login may not set the tables of the publication " + showPublication() + ", so set '"
                            + PostgresCapture.CREATION + "' = 'disabled'",
                    "");
        }
    }

    /** A source that has its slot already may leave out a table of its own. */
    private void checkOthersStayPublished(List<UsedTable> all) {
        Publication publication =
                facts.slots.containsKey(capture.slot) ? null : facts.publications.get(capture.publication);
        List<PostgresCapture> sharing = all.stream()
                .map(table -> new PostgresCapture(table.options))
                .filter(other -> other.usesPublication() && other.publication.equals(capture.publication))
                .collect(Collectors.toList());
        boolean removesOthers = facts.tables.stream()
                .filter(table -> !capture.includes(table) && !table.isPartitioned)
                .anyMatch(table -> sharing.stream().anyMatch(other -> other.includes(table))
                        || publication != null && publication.tables.contains(List.of(table.schema, table.name)));
        if (removesOthers) {
            require(
                    PostgresCapture.PUBLICATION,
                    "in the mode 'filtered' a source removes all other tables from the publication " + showPublication()
                            + ", so give it its own '" + PostgresCapture.PUBLICATION + "'",
                    "");
        }
    }

    private void checkMember(Publication publication, Table table) {
        if (publication.tables.contains(List.of(table.schema, table.name)) || table.isUnlogged) {
            return; // An unlogged table is refused already, and is in no publication.
        }
        if (table.hasPartitions || table.isPartitioned && publication.isByRoot) {
            preparation.doubt(source, "under which name the publication gives the changes of its partitions");
        } else {
            publish(table, "the publication " + showPublication() + " lacks " + showTable(table));
        }
    }

    private void publish(Table table, String reason) {
        if (!published.add(List.of(capture.publication, table))) {
            return;
        }
        boolean creates = !facts.publications.containsKey(capture.publication) && created.add(capture.publication);
        require(
                creates ? PostgresCapture.PUBLICATION : TABLE,
                reason,
                creates
                        ? "CREATE PUBLICATION " + showPublication() + " FOR TABLE " + showTable(table)
                        : "ALTER PUBLICATION " + showPublication() + " ADD TABLE " + showTable(table));
    }

    private void require(String option, String reason, String statement) {
        preparation.require(source, option, reason, statement);
    }

    private String showLogin() {
        return CaptureOptions.show(source, "username", facts.quote(facts.login));
    }

    private String showPublication() {
        return CaptureOptions.show(source, PostgresCapture.PUBLICATION, facts.quote(capture.publication));
    }

    private String showSchema(Table table) {
        return CaptureOptions.show(source, "schema-name", facts.quote(table.schema));
    }

    private String showTable(Table table) {
        return showSchema(table) + "." + CaptureOptions.show(source, TABLE, facts.quote(table.name));
    }
}
