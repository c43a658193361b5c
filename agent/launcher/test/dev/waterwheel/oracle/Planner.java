package dev.waterwheel.oracle;

import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.bridge.java.StreamStatementSet;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/** Plans scripts into one job with plain Flink, so that no code of the runner has a part in the expected tables. */
final class Planner {
    private final StreamExecutionEnvironment job;
    private final StreamTableEnvironment tables;

    Planner(Configuration config) {
        job = new StreamExecutionEnvironment(config);
        tables = StreamTableEnvironment.create(
                job, EnvironmentSettings.newInstance().withConfiguration(config).build());
        tables.createTemporarySystemFunction("DURING", During.class);
    }

    /** False: Flink rejects the statements. */
    boolean add(List<String> statements) {
        try {
            StreamStatementSet inserts = tables.createStatementSet();
            for (String statement : statements) {
                if (statement.startsWith("INSERT")) {
                    inserts.addInsertSql(statement);
                } else {
                    tables.executeSql(statement);
                }
            }
            inserts.attachAsDataStream();
            return true;
        } catch (Exception | AssertionError e) { // the planner also throws checked exceptions that it does not declare
            return false;
        }
    }

    /** Also false if Flink finds that a query has no rows: its task would end before the edit. */
    boolean accepts(List<String> statements) {
        boolean accepted = add(statements)
                && job.getTransformations().stream()
                        .flatMap(sink -> sink.getTransitivePredecessors().stream())
                        .noneMatch(step -> step.getName().startsWith("Values"));
        job.getTransformations().clear();
        return accepted;
    }

    StreamGraph graph() {
        return job.getStreamGraph();
    }
}
