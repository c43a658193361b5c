package dev.waterwheel.launcher.connectors.cdc;

import static dev.waterwheel.launcher.patch.Code.call;

import dev.waterwheel.launcher.connectors.cdc.hooks.Connections;
import dev.waterwheel.launcher.connectors.cdc.hooks.Engine;
import dev.waterwheel.launcher.patch.Patch;
import dev.waterwheel.launcher.patch.Patches;
import java.util.List;

/** The places at which the source without chunks is corrected. The connectors of all databases have the same classes for it. */
public final class EngineCorrections {
    public static final String FUNCTION = "org/apache/flink/cdc/debezium/DebeziumSourceFunction";

    private static final String INTERNAL = "org/apache/flink/cdc/debezium/internal/";
    private static final String FETCHER = INTERNAL + "DebeziumChangeFetcher";
    private static final String DEBEZIUM = "io/debezium/";

    private EngineCorrections() {}

    public static void apply(Patches classes) {
        if (!classes.isCorrected(FETCHER)) {
            classes.correct(
                    "the source without chunks stops late, and repeats changes then", EngineCorrections::correct);
        }
    }

    private static void correct(Patch patch) {
        patch.in(FUNCTION, "open").atReturn(call(Engine.class, "open", "this.handover", "this.properties"));
        patch.in(FUNCTION, "run").atEntry(call(Engine.class, "run", "this.handover"));
        patch.in(FUNCTION, "run").replaceCall("execute", call(Engine.class, "start"));
        patch.in(FUNCTION, "shutdownEngine").atEntry(call(Engine.class, "stop", "this.handover"));
        patch.in(FUNCTION, "close").atReturn(call(Engine.class, "close", "this.handover"));
        patch.in(FUNCTION, "snapshotState")
                .afterCall("hasError", call(Engine.class, "hasFailed", "result", "this.handover"));
        for (String history : List.of("FlinkDatabaseHistory", "FlinkDatabaseSchemaHistory")) {
            patch.in(INTERNAL + history, "stop").replaceCall("removeHistory", call(Engine.class, "keepHistory"));
        }
        patch.in(FETCHER, "handleBatch").afterCall("hasNext", call(Engine.class, "takesRecord", "result"));
        patch.in(FETCHER, "handleBatch")
                .setAfterCall(
                        "setSourceOffset",
                        "isInDbSnapshotPhase",
                        call(
                                Engine.class,
                                "readsTables",
                                "this.isInDbSnapshotPhase",
                                "this.debeziumOffset.sourceOffset"));
        patch.in(DEBEZIUM + "pipeline/ChangeEventSourceCoordinator", "stop")
                .replaceCall("awaitTermination", call(Engine.class, "endThread"));
        patch.in(DEBEZIUM + "metrics/Metrics", "register")
                .replaceCall("registerMBean", call(Engine.class, "registerMetrics"));
        patch.in(DEBEZIUM + "jdbc/JdbcConnection", "connection")
                .afterCall("connect", call(Connections.class, "noteOpened", "result"));
    }
}
