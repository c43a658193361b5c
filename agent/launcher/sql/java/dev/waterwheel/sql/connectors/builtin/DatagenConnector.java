package dev.waterwheel.sql.connectors.builtin;

import static java.util.Map.entry;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.SourceConnector;
import dev.waterwheel.sql.connectors.Trait;
import java.util.Map;

/** Rows that Flink makes up. */
public final class DatagenConnector extends NamedConnector implements SourceConnector {
    public DatagenConnector() {
        super(
                "datagen",
                "datagen",
                Trait.PLANS_ALONE,
                Trait.QUIET_FACTORY,
                Trait.COPIES_ROWS,
                Trait.READS_BY_NAME,
                Trait.NO_LOOKUPS);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.ofEntries(
                entry(OptionRole.LOGIN_OR_SPEED, "rows-per-second"),
                entry(
                        OptionRole.LATER_ROWS,
                        "number-of-rows|fields\\..*\\.(min|max|length|null-rate|max-past|var-len)"),
                entry(OptionRole.CHOOSES_ROWS, "fields\\..*"));
    }

    @Override
    public Map<String, String> makeHarmless(Map<String, String> options) {
        return options;
    }
}
