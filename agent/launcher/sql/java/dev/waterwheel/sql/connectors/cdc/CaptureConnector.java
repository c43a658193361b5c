package dev.waterwheel.sql.connectors.cdc;

import static java.util.Map.entry;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import java.util.Map;

/** What holds for each connector of change capture. It is also the connector for those that have no class of their own. */
public class CaptureConnector extends NamedConnector implements SourceConnector {
    public CaptureConnector() {
        super(".*-cdc", "change capture", Trait.NO_LOOKUPS);
    }

    protected CaptureConnector(String name, String title, Trait... traits) {
        super(name, title, traits);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.ofEntries(
                entry(
                        OptionRole.LOGIN_OR_SPEED,
                        "chunk-meta\\..*|jdbc\\.properties\\.\\w*(?i:ssl|timeout|publickey)\\w*|server-id"),
                entry(OptionRole.READING, "scan\\.(incremental\\.close-idle-reader\\.enabled|lsn-commit\\..*)"));
    }

    @Override
    public String describeClaim() {
        return "a replication slot or a server id";
    }

    /** A name of several words is none of Flink CDC. */
    @Override
    public Past askPast(Reading reading) {
        Past past = new Past(
                Connectors.nameIn(reading.options).matches("\\w+-cdc") ? Past.Kind.TABLE : Past.Kind.NOT_KNOWN);
        if (!reading.options.getOrDefault("scan.startup.mode", "initial").equalsIgnoreCase("initial")) {
            past.obstacle = "must read its whole table. Set 'scan.startup.mode' = 'initial'";
        }
        return past;
    }

    @Override
    public Changes giveChanges(boolean streamsByKey) {
        return Changes.ALL;
    }
}
