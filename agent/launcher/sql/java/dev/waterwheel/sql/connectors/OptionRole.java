package dev.waterwheel.sql.connectors;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What an option of a table decides. Each role has the keys that all connectors spell alike, and those that a connector adds. These
 * count for each table, since connectors take over each other's keys. Plans store digests that depend on LOCATION, ADDRESS and PARTS,
 * so a key that released tables can have must not join or leave them.
 */
public enum OptionRole {
    /** How a connector logs in, and how fast it works. */
    LOGIN_OR_SPEED(
            "(.*[.-])?(user|username|password|secret|token|credentials?|access[.-]key|auth|ssl|keystore|truststore)([.-].*)?"
                    + "|(.*[.-])?(timeout|retries|retry|backoff|size|parallelism|threads|cache)([.-].*)?"
                    + "|(.*[.-])?(heartbeat|discovery|flush|poll|check|rollover|commit)[.-]interval([.-]ms)?"
                    + "|(connect|connection|lookup)\\..*"),
    /** When and how safely a sink writes. None of them decides where it finds a row. */
    WRITING("sink\\.(buffer-flush\\..*|bulk-flush\\..*|delivery-guarantee)|(compaction|commit|history|manifest)[.-].*"),
    /** When a source looks for rows, how it reports them, and what only a sink of the same table looks at. */
    READING("scan\\.watermark\\..*|sink\\..*"),
    /** They change no row that a sink writes. */
    NOT_OF_WRITTEN_ROWS("scan\\..*|source\\..*|(.*\\.)?ignore-parse-errors"),
    /** Where a source begins when it has no position, where it ends, and which rows it makes up or skips. */
    LATER_ROWS("scan\\.(startup|bounded)\\..*|(.*\\.)?ignore-parse-errors"),
    /** They read like those for login and speed, and decide which rows a source gives. */
    CHOOSES_ROWS(""),
    /** How the other system encodes its changes. A position does not last when it changes. */
    DECODER(""),
    /** Where a source continues when the system no longer has its position. */
    LOST_POSITION(""),
    /** How often a source looks for new files. Without it, the source reads them once. */
    WATCHING(""),
    /** The source saves its position in the other system. */
    SAVES_POSITION(""),
    /** Which data a source reads. A position in other data means nothing. */
    LOCATION("path|stream|stream\\.arn|(database|schema|table)-name|collection|index"),
    /** Which data a sink writes, and on which server. */
    DESTINATION("path|index|hosts|collection|uri|url|(database|schema|table)(-name)?"),
    /** Two tables that differ in it are on different servers. */
    SERVER("url|hostname"),
    /** A list of addresses. It can change if {@link SourceConnector#askIdentity} proves the same data. */
    ADDRESS(""),
    /** A list of names, in each of which a source has a position of its own. */
    PARTS(""),
    /** A pattern in the place of that list. */
    PATTERN_OF_PARTS(""),
    /** A factory takes any text for it. */
    FREE_TEXT("path|username|password|table-name|.*-prefix");

    private final String common;

    /** It is made at the first use, since the connectors name the roles. */
    private volatile Pattern keys;

    OptionRole(String common) {
        this.common = common;
    }

    public boolean includes(String key) {
        if (keys == null) {
            keys = Pattern.compile(Connectors.list(Connector.class)
                    .map(connector -> connector.describeOptions().getOrDefault(this, ""))
                    .collect(Collectors.joining("|", common + "|", "")));
        }
        return !key.isEmpty() && keys.matcher(key).matches();
    }

    /** Returns the options of a table that have this role. */
    public Map<String, String> selectFrom(Map<String, String> options) {
        Map<String, String> selected = new TreeMap<>(options);
        selected.keySet().removeIf(key -> !includes(key));
        return selected;
    }
}
