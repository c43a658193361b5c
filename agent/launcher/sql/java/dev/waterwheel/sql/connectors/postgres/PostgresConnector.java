package dev.waterwheel.sql.connectors.postgres;

import dev.waterwheel.sql.connectors.OptionRole;
import dev.waterwheel.sql.connectors.Server;
import dev.waterwheel.sql.connectors.Trait;
import dev.waterwheel.sql.connectors.cdc.CaptureConnector;
import dev.waterwheel.sql.connectors.cdc.CaptureOptions;
import dev.waterwheel.sql.connectors.jdbc.DatabaseServer;
import dev.waterwheel.sql.connectors.jdbc.Dialect;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.state.OperatorStateHandle.StateMetaInfo;

/** The changes of tables in PostgreSQL. */
public final class PostgresConnector extends CaptureConnector {
    public PostgresConnector() {
        super(
                "postgres-cdc",
                "PostgreSQL",
                Trait.NO_LOOKUPS,
                Trait.BLIND_TO_WATERMARKS,
                Trait.READS_BY_NAME,
                Trait.ASKED_BEFORE_A_START);
    }

    @Override
    public Map<OptionRole, String> describeOptions() {
        Map<OptionRole, String> roles = new EnumMap<>(super.describeOptions());
        roles.put(OptionRole.DECODER, "(decoding|debezium)\\.plugin\\.name");
        return roles;
    }

    @Override
    public Server findServer(Map<String, String> options) {
        return new DatabaseServer(
                options,
                Dialect.POSTGRESQL.makeUrl(options, options.getOrDefault("database-name", "")),
                (connection, tables) -> PostgresNeeds.judge(PostgresFacts.ask(connection), tables));
    }

    @Override
    public List<List<String>> askColumns(Map<String, String> options, String question, Duration limit)
            throws IOException {
        String url = Dialect.POSTGRESQL.makeUrl(options, options.getOrDefault("database-name", ""));
        return new DatabaseServer(options, url, null).askColumns("", new PostgresCapture(options)::includes, limit);
    }

    /** Debezium's own source saves an offset with its first row. The incremental source saves nothing before it has its slot. */
    @Override
    public boolean hasReadNothing(OperatorState saved) {
        List<StateMetaInfo> offsets = saved.getStates().stream()
                .flatMap(task -> task.getManagedOperatorState().stream())
                .map(handle -> handle.getStateNameToPartitionOffsets().get("offset-states"))
                .collect(Collectors.toList());
        return !offsets.isEmpty() && offsets.stream().allMatch(list -> list != null && list.getOffsets().length == 0);
    }

    /** The incremental source creates its slot in each mode, so a try has Debezium's own source. */
    @Override
    public Map<String, String> makeHarmless(Map<String, String> options) {
        Map<String, String> harmless = CaptureOptions.readOnlyRows(options);
        // Debezium looks for this slot, and creates none.
        harmless.put(PostgresCapture.SLOT, "waterwheel_never_created");
        harmless.put(PostgresCapture.DECODER, PostgresCapture.BUILT_IN_DECODER);
        // An open transaction would keep each job from creating its slot.
        harmless.put("debezium.database.initial.statements", "SET idle_in_transaction_session_timeout = 20000");
        return harmless;
    }
}
