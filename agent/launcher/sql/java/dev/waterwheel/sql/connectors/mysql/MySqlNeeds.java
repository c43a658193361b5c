package dev.waterwheel.sql.connectors.mysql;

import dev.waterwheel.sql.connectors.Finding;
import dev.waterwheel.sql.connectors.UsedTable;
import dev.waterwheel.sql.connectors.cdc.CaptureOptions;
import dev.waterwheel.sql.connectors.cdc.Preparation;
import dev.waterwheel.sql.connectors.mysql.MySqlFacts.Table;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Decides what MySQL lacks for some captured tables. */
final class MySqlNeeds {
    private static final String DATABASE = "database-name";
    private static final String TABLE = "table-name";

    /** A name that is no pattern. */
    private static final String PLAIN = "(?U)[\\w -]+";

    private final MySqlFacts facts;
    private final Preparation preparation = new Preparation();

    private MySqlNeeds(MySqlFacts facts) {
        this.facts = facts;
    }

    static List<Finding> judge(MySqlFacts facts, List<UsedTable> sources) {
        MySqlNeeds needs = new MySqlNeeds(facts);
        for (UsedTable source : sources) {
            if (CaptureOptions.readsLog(source.options, isIncremental(source.options))) {
                needs.checkLog(source);
            }
            needs.checkTables(source);
        }
        return needs.preparation.conclude(sources, "");
    }

    static boolean isIncremental(Map<String, String> options) {
        return CaptureOptions.readMode(options, CaptureOptions.INCREMENTAL, "true")
                .equals("true");
    }

    static boolean captures(UsedTable source, Table table) {
        return captures(source.options, table.database, table.name);
    }

    static boolean captures(Map<String, String> options, String database, String table) {
        String databases = options.getOrDefault(DATABASE, "");
        String tables = databases + "\\." + options.getOrDefault(TABLE, "");
        return CaptureOptions.matches(databases, database) && CaptureOptions.matches(tables, database + "." + table);
    }

    private void checkLog(UsedTable source) {
        if ("OFF".equals(facts.variables.get("log_bin"))) {
            preparation.require(
                    source,
                    "hostname",
                    "the server writes no binary log, so its owner must start it with --log-bin and without --skip-log-bin",
                    "");
        }
        checkVariable(source, "binlog_format", "ROW");
        checkVariable(source, "binlog_row_image", "FULL");
        checkVariable(source, "binlog_row_value_options", "");
        if (!facts.mayListLogs || !facts.mayReadLog) {
            preparation.require(
                    source,
                    "username",
                    "the login may not read the log",
                    "GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO " + showAccount(source));
        }
    }

    private void checkVariable(UsedTable source, String name, String needed) {
        String value = facts.variables.getOrDefault(name, needed);
        if (!value.equalsIgnoreCase(needed)) {
            preparation.require(
                    source,
                    "hostname",
                    "the server has " + name + " = " + value + " (its writers must connect again after the statement)",
                    "SET " + (facts.persists ? "PERSIST " : "GLOBAL ") + name + " = '" + needed + "'");
        }
    }

    private void checkTables(UsedTable source) {
        if (CaptureOptions.hasOwnFilter(source.options)) {
            preparation.doubt(source, "options of Debezium choose its tables, so those were not checked");
            return;
        }
        List<Table> tables =
                facts.tables.stream().filter(table -> captures(source, table)).collect(Collectors.toList());
        if (tables.isEmpty()) {
            noteNoTable(source);
        }
        for (Table table : tables) {
            String name = show(source, DATABASE, table.database) + "." + show(source, TABLE, table.name);
            if (table.maySelect == null) {
                preparation.doubt(source, "whether the login may read each of its many tables");
            } else if (!table.maySelect && CaptureOptions.readsRows(source.options, isIncremental(source.options))) {
                preparation.require(
                        source,
                        "username",
                        "the login may not read " + name,
                        "GRANT SELECT ON " + name + " TO " + showAccount(source));
            }
        }
    }

    /** MySQL hides a table from a login without a right to it. The incremental source fails if it finds none. */
    private void noteNoTable(UsedTable source) {
        String reason = "the login sees no table that fits 'database-name' and 'table-name'";
        if (!isIncremental(source.options)) {
            preparation.doubt(source, reason);
            return;
        }
        String database = source.options.getOrDefault(DATABASE, "");
        String table = source.options.getOrDefault(TABLE, "");
        String tables = table.matches(PLAIN) ? show(source, TABLE, table) : "*";
        String object = database.matches(PLAIN) ? show(source, DATABASE, database) + "." + tables : "*.*";
        preparation.require(
                source,
                TABLE,
                reason + ": a name is wrong, or a right is missing",
                "GRANT SELECT ON " + object + " TO " + showAccount(source));
    }

    private static String show(UsedTable source, String key, String name) {
        return CaptureOptions.show(source, key, MySqlFacts.quote(name));
    }

    private String showAccount(UsedTable source) {
        int at = facts.account.lastIndexOf('@');
        return show(source, "username", facts.account.substring(0, at)) + "@"
                + MySqlFacts.quote(facts.account.substring(at + 1));
    }
}
