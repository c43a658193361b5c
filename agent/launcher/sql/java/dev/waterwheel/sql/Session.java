package dev.waterwheel.sql;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.operations.SinkModifyOperation;

/** One pass over a script, in a table environment of its own. It starts no job. */
final class Session {
    final List<Statement> script;
    final CatalogChanges changes;
    final Order order;
    final boolean batch;
    final Map<Statement, SinkModifyOperation> inserts = new LinkedHashMap<>();
    private final TableEnvironmentImpl tables;
    private PlannedJob job;

    Session(Configuration config, List<Statement> script, CatalogChanges changes) {
        this.script = script;
        this.changes = changes;
        // Whether the job is a batch job has to be known before everything else.
        Configuration mode = new Configuration().set(ExecutionOptions.RUNTIME_MODE, config.get(ExecutionOptions.RUNTIME_MODE));
        for (Statement statement : script) {
            if (statement.does("set") && statement.key.equals(ExecutionOptions.RUNTIME_MODE.key())) {
                mode.setString(statement.key, statement.text());
            }
        }
        EnvironmentSettings settings = EnvironmentSettings.newInstance().withConfiguration(mode).build();
        batch = !settings.isStreamingMode();
        StreamExecutionEnvironment env = new StreamExecutionEnvironment(new Configuration(config), Thread.currentThread().getContextClassLoader());
        env.configure(mode);
        tables = (TableEnvironmentImpl) StreamTableEnvironment.create(env, settings);
        order = new Order(tables, batch);
        script.forEach(statement -> statement.guard(() -> run(statement)));
    }

    private void run(Statement statement) {
        if (statement.does("set")) {
            tables.getConfig().set(statement.key, statement.text());
        } else if (statement.does("insert")) {
            SinkModifyOperation insert = (SinkModifyOperation) tables.getParser().parse(statement.text()).get(0);
            inserts.put(statement, insert);
            order.insert(statement, insert);
        } else {
            changes.run(statement, tables, order);
        }
    }

    /** What the script has set, and the jars that it has added. */
    Configuration settings() {
        job();
        return tables.getConfig().getConfiguration();
    }

    PlannedJob job() {
        if (job == null) {
            try {
                job = new PlannedJob(tables, new ArrayList<>(inserts.values()));
            } catch (RuntimeException | LinkageError e) {
                // Of a sink, Flink sees only now that it cannot be written to.
                inserts.forEach((statement, insert) -> statement.guard(() -> tables.explainInternal(List.of(insert))));
                throw e;
            }
        }
        return job;
    }
}
