package dev.waterwheel.sql.connectors.paimon;

import static java.util.Map.entry;

import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.Writing;
import java.util.Map;

/** Tables of a lake in Paimon. */
public final class PaimonConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public PaimonConnector() {
        super("paimon", "Paimon", Trait.READS_BY_NAME, Trait.DECLARED_IN_SCRIPT);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.ofEntries(
                entry(OptionRole.WRITING, "snapshot\\.(num|time)-retained.*"),
                entry(OptionRole.READING, "monitor-interval|consumer[.-].*"),
                entry(OptionRole.LATER_ROWS, "scan\\.(mode|timestamp(-millis)?|snapshot-id)"),
                entry(OptionRole.SAVES_POSITION, ".*consumer-id"));
    }

    @Override
    public boolean hasHarmlessCatalog() {
        return true;
    }

    @Override
    public Changes giveChanges(boolean streamsByKey) {
        return streamsByKey ? Changes.UPSERTS : null;
    }

    /** Other engines merge a row with the earlier one of its key, and may count it twice. */
    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        if (!hasKey) {
            return Writing.APPENDS;
        }
        boolean keepsNewest =
                options.getOrDefault("merge-engine", "deduplicate").equalsIgnoreCase("deduplicate");
        return keepsNewest ? Writing.REPLACES : Writing.NOT_KNOWN;
    }

    @Override
    public String findCatalogFault(
            Map<String, String> options, Map<String, String> ofFlink, ClassLoader classes, boolean isNewScript) {
        return S3Options.isReadByPaimon(options, classes) ? "" : S3Options.findFault(options, ofFlink, isNewScript);
    }
}
