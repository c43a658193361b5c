package dev.waterwheel.sql.connectors.files;

import static dev.waterwheel.internals.GraphMembers.REPLAYED_SOURCE;
import static java.util.Map.entry;

import dev.waterwheel.sql.connectors.Beginning;
import dev.waterwheel.sql.connectors.Changes;
import dev.waterwheel.sql.connectors.Formats;
import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Past;
import dev.waterwheel.sql.connectors.Reading;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.WholeFiles;
import dev.waterwheel.sql.connectors.Writing;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.runtime.checkpoint.OperatorState;

/** Files in a directory. */
public final class FilesConnector extends NamedConnector implements SourceConnector, SinkConnector {
    public FilesConnector() {
        super(
                "filesystem",
                "the file system",
                Trait.DIRECTORY,
                Trait.QUIET_FACTORY,
                Trait.COPIES_ROWS,
                Trait.TWO_READERS,
                Trait.SHARED_POSITION,
                Trait.NO_LOOKUPS);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.ofEntries(
                entry(OptionRole.WRITING, "sink\\.(rolling-policy|partition-commit)\\..*|auto-compaction"),
                entry(OptionRole.READING, "source\\.report-statistics"),
                entry(OptionRole.WATCHING, "source\\.monitor-interval"));
    }

    @Override
    public void checkPlugin(Map<String, String> options) throws IOException {
        FilePlugins.check(options.get("path"));
    }

    @Override
    public Past askPast(Reading reading) throws IOException {
        return FilesPast.ask(reading.node, reading.states);
    }

    @Override
    public void rewind(Object operator, Map<String, String> options, Beginning beginning, boolean holdsEventTime) {
        if (beginning.newestFile >= 0 && REPLAYED_SOURCE.isExpectedIn(operator)) {
            REPLAYED_SOURCE.set(operator, new ReplayedFiles(REPLAYED_SOURCE.get(operator), beginning.newestFile));
        }
    }

    @Override
    public boolean hasReadAll(OperatorState saved) {
        return FilesPast.hasReadAll(saved);
    }

    @Override
    public Map<String, String> makeHarmless(Map<String, String> options) {
        return options;
    }

    @Override
    public WholeFiles findFileReader(String format) {
        return format.equals("csv") ? new CsvFiles() : null;
    }

    @Override
    public Changes takeChanges(Map<String, String> options, boolean hasKey) {
        return Formats.nameIn(options).matches(Formats.APPENDING) ? Changes.INSERTS : null;
    }

    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        return Writing.APPENDS;
    }
}
