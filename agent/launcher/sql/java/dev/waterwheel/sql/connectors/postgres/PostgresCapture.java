package dev.waterwheel.sql.connectors.postgres;

import dev.waterwheel.sql.connectors.cdc.CaptureOptions;
import java.util.Map;

/** What the options of one table ask of PostgreSQL. An option of Debezium goes before that of the connector. */
final class PostgresCapture {
    static final String DECODER = "decoding.plugin.name";
    static final String SLOT = "slot.name";
    static final String PUBLICATION = "debezium.publication.name";
    static final String CREATION = "debezium.publication.autocreate.mode";
    static final String BUILT_IN_DECODER = "pgoutput";

    final String decoderKey;
    final String decoder;
    final String slotKey;
    final String slot;
    final String publication;

    /** How Debezium creates a publication: all_tables, filtered or disabled. */
    final String creation;

    final boolean readsRows;
    final boolean readsLog;
    final boolean needsOldRows;

    /** While it reads the rows, it has a further slot for each task. */
    final boolean backfills;

    private final String schemas;
    private final String tables;

    PostgresCapture(Map<String, String> options) {
        decoderKey = options.containsKey("debezium.plugin.name") ? "debezium.plugin.name" : DECODER;
        // The variants of wal2json have one library.
        decoder = CaptureOptions.readMode(options, decoderKey, "decoderbufs").replaceFirst("(?<=^wal2json)_.*", "");
        slotKey = options.containsKey("debezium.slot.name") ? "debezium.slot.name" : SLOT;
        slot = options.getOrDefault(slotKey, "flink");
        publication = options.getOrDefault(PUBLICATION, "dbz_publication");
        creation = CaptureOptions.readMode(options, CREATION, "all_tables");
        boolean isIncremental = CaptureOptions.readMode(options, CaptureOptions.INCREMENTAL, "false")
                .equals("true");
        readsRows = CaptureOptions.readsRows(options, isIncremental);
        readsLog = CaptureOptions.readsLog(options, isIncremental);
        needsOldRows =
                !CaptureOptions.readMode(options, "changelog-mode", "all").equals("upsert");
        backfills = isIncremental
                && readsRows
                && CaptureOptions.readMode(options, CaptureOptions.SKIPS_BACKFILL, "false")
                        .equals("false");
        schemas = options.getOrDefault("schema-name", "");
        tables = schemas + "." + options.getOrDefault("table-name", "");
    }

    boolean includes(PostgresFacts.Table table) {
        return includes(table.schema, table.name);
    }

    boolean includes(String schema, String table) {
        return CaptureOptions.matches(schemas, schema) && CaptureOptions.matches(tables, schema + "." + table);
    }

    boolean usesPublication() {
        return readsLog && decoder.equals(BUILT_IN_DECODER);
    }
}
