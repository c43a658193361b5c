package dev.waterwheel.sql.connectors.jdbc;

import static java.util.Map.entry;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.Writing;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Tables of a database, which are read once, looked up or written. */
public final class JdbcConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public JdbcConnector() {
        super("jdbc", "JDBC", Trait.QUIET_FACTORY, Trait.BLIND_TO_WATERMARKS, Trait.READS_BY_NAME, Trait.TWO_READERS);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.ofEntries(
                entry(OptionRole.LOGIN_OR_SPEED, "driver"), entry(OptionRole.READING, "scan\\.auto-commit"));
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new DatabaseServer(options, options.getOrDefault("url", ""), null);
    }

    @Override
    public String findKeyFault(Map<String, String> options, boolean hasKey, boolean getsUpdates) {
        return getsUpdates && !hasKey
                ? "the query updates rows, so the table needs a key. Add PRIMARY KEY (…) NOT ENFORCED"
                : "";
    }

    @Override
    public Past askPast(Reading reading) {
        return new Past(Past.Kind.TABLE);
    }

    @Override
    public Map<String, String> makeHarmless(Map<String, String> options) {
        return options;
    }

    @Override
    public List<List<String>> askColumns(Map<String, String> options, String question, Duration limit)
            throws IOException {
        return new DatabaseServer(options, options.getOrDefault("url", ""), null)
                .askColumns(options.getOrDefault("table-name", ""), null, limit);
    }

    @Override
    public boolean hasHarmlessCatalog() {
        return true;
    }

    @Override
    public Changes takeChanges(Map<String, String> options, boolean hasKey) {
        return hasKey ? Changes.UPSERTS : null;
    }

    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        return hasKey ? Writing.REPLACES : Writing.APPENDS;
    }
}
