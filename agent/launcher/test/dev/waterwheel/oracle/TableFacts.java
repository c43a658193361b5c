package dev.waterwheel.oracle;

import dev.waterwheel.sql.connectors.NamedConnector;
import dev.waterwheel.sql.connectors.SinkConnector;
import java.util.Map;

/** What the runner knows of the sinks of {@link OracleConnector}. */
public final class TableFacts extends NamedConnector implements SinkConnector {
    /** A test that makes a job read rows again sets this option. In all others, a table has only what a savepoint covers. */
    public static final String AHEAD = "'sink.delivery-guarantee' = 'at-least-once'";

    public TableFacts() {
        super("oracle", "its system");
    }

    @Override
    public boolean commitsAtCheckpoints(Map<String, String> options) {
        return !"at-least-once".equals(options.get("sink.delivery-guarantee"));
    }
}
