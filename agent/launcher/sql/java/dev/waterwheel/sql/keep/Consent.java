package dev.waterwheel.sql.keep;

import dev.waterwheel.sql.script.Start;
import dev.waterwheel.sql.tree.Option;
import java.util.List;
import org.apache.flink.configuration.Configuration;

/** What the job's owner allows for a change that would be refused. */
public final class Consent {
    /** As the agent and the manifest call them. */
    static final String EMPTY = "empty";

    static final String KEEP = "keep";
    public static final String REPLAY = "replay";
    static final String ALLOW_LOSS = "allowNonRestoredState";

    private static final String ALL_TABLES = "*";
    private static final int LONGEST_NAMING = 500;

    /** Of the one change that {@link #way} is for; empty: none. */
    public final String change;

    public final String way;

    /** For each change: state that no operator can take is dropped. */
    final boolean allowLoss;

    /** Of a replay: the time from which it reads, in milliseconds; -1: from the first row. */
    public long since = -1;

    /** Of a replay: the owner asks for it although nothing is refused. Its id then names the request. */
    public boolean requested;

    /** Of a replay: the names of the tables that may lose history. */
    public List<String> loseHistory = List.of();

    public Consent(String change, String way, boolean allowLoss) {
        this.change = change;
        this.way = way;
        this.allowLoss = allowLoss;
    }

    public static Consent of(Configuration config, Start start) {
        Consent consent = new Consent(
                config.getString("waterwheel.state-change.id", ""),
                config.getString("waterwheel.state-change.state", ""),
                start.allowLoss);
        consent.since = Long.parseLong(config.getString("waterwheel.state-change.since", "-1"));
        consent.requested = consent.way.equals(REPLAY)
                && config.getString("waterwheel.state-change.requested", "").equals("true");
        String tables = config.getString("waterwheel.state-change.lose-history", "");
        consent.loseHistory = tables.isEmpty() ? List.of() : Option.members(tables);
        return consent;
    }

    public boolean losesHistoryOf(String table) {
        return loseHistory.contains(table) || loseHistory.contains(ALL_TABLES);
    }

    /** The value of loseHistory for some tables. */
    public static String naming(List<String> tables) {
        String list = String.join(",", tables);
        boolean fits =
                list.length() <= LONGEST_NAMING && tables.stream().allMatch(name -> name.matches("[\\p{L}\\p{N}_-]+"));
        return fits ? list : ALL_TABLES;
    }
}
