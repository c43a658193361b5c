package dev.waterwheel.sql.connectors.builtin;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.SinkConnector;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.Writing;
import java.util.Map;

/** The sinks that print or drop their rows. */
public final class DiscardingConnector extends NamedConnector implements SinkConnector {
    public DiscardingConnector() {
        super("print|blackhole", "Flink", Trait.PLANS_ALONE, Trait.QUIET_FACTORY, Trait.COPIES_ROWS);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        return Map.of(OptionRole.NOT_OF_WRITTEN_ROWS, "print-identifier|standard-error");
    }

    @Override
    public Writing judgeOlderStart(Map<String, String> options, boolean hasKey) {
        return Writing.DISCARDS;
    }
}
