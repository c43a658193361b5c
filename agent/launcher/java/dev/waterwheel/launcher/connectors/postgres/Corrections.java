package dev.waterwheel.launcher.connectors.postgres;

import static dev.waterwheel.launcher.patch.Code.call;
import static dev.waterwheel.launcher.patch.Code.evaluate;

import dev.waterwheel.launcher.connectors.cdc.EngineCorrections;
import dev.waterwheel.launcher.connectors.cdc.hooks.Connections;
import dev.waterwheel.launcher.connectors.postgres.hooks.Chunks;
import dev.waterwheel.launcher.connectors.postgres.hooks.FirstRead;
import dev.waterwheel.launcher.connectors.postgres.hooks.Streaming;
import dev.waterwheel.launcher.connectors.postgres.hooks.TableNames;
import dev.waterwheel.launcher.patch.Patch;
import dev.waterwheel.launcher.patch.Patches;
import java.util.List;

/** The faults of postgres-cdc 3.5 and 3.6 with Debezium 1.9, and the places at which each is corrected. The hooks say why. */
final class Corrections {
    private static final String DEBEZIUM = "io/debezium/";
    private static final String POSTGRES = DEBEZIUM + "connector/postgresql/";
    private static final String OFFSET = POSTGRES + "PostgresOffsetContext";
    private static final String STREAM = POSTGRES + "PostgresStreamingChangeEventSource";
    private static final String REPLICATION = POSTGRES + "connection/PostgresReplicationConnection";
    private static final String PGOUTPUT = POSTGRES + "connection/pgoutput/PgOutputMessageDecoder";
    private static final String DRIVER = "org/postgresql/core/v3/replication/V3PGReplicationStream";

    private static final String CDC = "org/apache/flink/cdc/";
    private static final String BASE = CDC + "connectors/base/";
    private static final String STREAM_FETCHER = BASE + "source/reader/external/IncrementalSourceStreamFetcher";
    private static final String SOURCE = CDC + "connectors/postgres/source/";

    private Corrections() {}

    static void apply(Patches classes) {
        if (!classes.has(POSTGRES + "PostgresObjectUtils")) { // Flink CDC adds this class to Debezium
            return;
        }
        if (classes.correct("a restore can lose or repeat changes", Corrections::correctPosition)) {
            classes.correct("the first read in chunks can lose or repeat changes", Corrections::correctChunks);
            classes.correct("a TRUNCATE is not noticed", Corrections::noteTruncates);
        }
        classes.correct(
                "a failure just after the first read in chunks can lose changes", Corrections::correctConfirmation);
        classes.correct("each decoder but pgoutput can lose all changes", Corrections::correctTableNames);
        classes.correct("a first read that begins again can repeat changes", Corrections::correctFirstRead);
        EngineCorrections.apply(classes);
        classes.correct("the incremental source stops late, and leaves connections", Corrections::correctEnd);
    }

    /** This replaces Debezium's search for the position (FLINK-39265). */
    private static void correctPosition(Patch patch) {
        patch.in(POSTGRES + "connection/WalPositionLocator", "searchingEnabled").alwaysReturn(false);
        patch.in(OFFSET + "$Loader", "load").atReturn(call(Streaming.class, "restore", "result", "$1"));
        patch.in(STREAM, "execute")
                .afterCall(
                        "lastCompletelyProcessedLsn",
                        call(Streaming.class, "chooseStart", "result", "$3.lastCommitLsn()"));
        patch.in(STREAM, "processMessages").atEntry(call(Streaming.class, "open", "$3", "$4.startLsn().asLong()"));
        patch.in(STREAM, "execute").atReturn(call(Streaming.class, "close"));
        patch.in(OFFSET, "updateWalPosition").atEntry(call(Streaming.class, "noteChange", "$1.asLong()", "$4"));
        patch.in(OFFSET, "updateCommitPosition").atEntry(call(Streaming.class, "noteCommit", "$1.asLong()"));
        patch.in(OFFSET, "getOffset").atReturn(call(Streaming.class, "describe", "result"));
        patch.in(DEBEZIUM + "pipeline/EventDispatcher$StreamingChangeRecordReceiver", "changeRecord")
                .returnIf(call(Streaming.class, "dropsRecord"));
        patch.in(POSTGRES + "PostgresEventDispatcher", "dispatchLogicalDecodingMessage")
                .returnIf(call(Streaming.class, "dropsRecord"));

        // The driver would confirm changes that no checkpoint has. Heartbeats move the slot of a quiet table instead.
        patch.in(DRIVER, "processKeepAliveMessage").neverSet("lastFlushedLSN");
        patch.in(DRIVER, "processKeepAliveMessage").atEntry(call(Streaming.class, "noteKeepAlive", "$1"));
        patch.in(OFFSET, "hasCompletelyProcessedPosition").alwaysReturn(true);
        patch.in(STREAM, "commitOffset").assume("lsnFlushingAllowed");

        // Debezium would go back to the last checkpoint by itself, while the rest of the job does not.
        patch.in(POSTGRES + "PostgresErrorHandler", "isRetriable").alwaysReturn(false);
    }

    private static void correctChunks(Patch patch) {
        patch.in(PGOUTPUT, "handleBeginMessage").atEntry(call(Streaming.class, "noteBegin", "$1"));
        patch.in(SOURCE + "fetch/PostgresStreamFetchTask$StreamSplitReadTask", "execute")
                .atEntry(call(Streaming.class, "endAt", "$3", "this.streamSplit.getEndingOffset().getOffset()"));
        patch.in(SOURCE + "fetch/PostgresSourceFetchTaskContext", "getStreamOffset")
                .atReturn(call(Chunks.class, "orderByCommit", "result.getOffset()"));
        patch.in(STREAM_FETCHER, "shouldEmit")
                .afterCall(
                        "getTableId",
                        call(
                                Chunks.class,
                                "findTable",
                                "result",
                                "$1.sourceOffset()",
                                "this.maxSplitHighWatermarkMap"));
    }

    private static void correctConfirmation(Patch patch) {
        patch.in(SOURCE + "fetch/PostgresStreamFetchTask", "commitCurrentOffset")
                .returnIf(call(Chunks.class, "precedesStream", "$1"));
    }

    private static void noteTruncates(Patch patch) {
        patch.in(PGOUTPUT, "isTruncateEventsIncluded").atReturn(call(Streaming.class, "decodesTruncate", "result"));
        patch.in(POSTGRES + "PostgresChangeRecordEmitter", "emitTruncateRecord")
                .returnIf(call(Streaming.class, "dropsTruncate"));
        patch.in(DEBEZIUM + "heartbeat/HeartbeatImpl", "heartbeat")
                .afterCall("expired", call(Streaming.class, "sendsHeartbeat", "result"));
    }

    private static void correctTableNames(Patch patch) {
        patch.in(POSTGRES + "PostgresConnectorConfig", "<init>")
                .atReturn(call(TableNames.class, "noteSettings", "this", "this.getJdbcConfig()", "$1.asProperties()"));
        patch.in(POSTGRES + "connection/PostgresConnection", "<init>")
                .atReturn(call(TableNames.class, "noteConnection", "this", "$1"));
        for (String method : List.of("readTableNames", "readSchema", "getColumnsDetails")) {
            patch.in(DEBEZIUM + "jdbc/JdbcConnection", method)
                    .replaceCall("getString", call(TableNames.class, "readPart", "this"));
        }
    }

    private static void correctFirstRead(Patch patch) {
        String task = POSTGRES + "PostgresConnectorTask";
        patch.in(task, "start").afterCall("getTheOnlyOffset", call(FirstRead.class, "noteOffset", "result"));
        patch.in(task, "start")
                .afterCall(
                        "getReplicationSlotState",
                        call(
                                FirstRead.class,
                                "hideSlot",
                                "result",
                                "$1.asProperties()",
                                "this.jdbcConnection.connection()"));
        patch.in(REPLICATION, "createReplicationSlot").replaceCall("execute", call(FirstRead.class, "createSlot"));
        patch.in(REPLICATION, "initConnection").atEntry(call(FirstRead.class, "dropSlot", "this.pgConnection()"));
    }

    private static void correctEnd(Patch patch) {
        patch.in(SOURCE + "PostgresSourceBuilder$PostgresIncrementalSource", "createReader")
                .atEntry(call(Connections.class, "endWithJob", "$1"));
        patch.in(BASE + "relational/connection/JdbcConnectionPoolFactory", "createPooledDataSource")
                .atReturn(call(Connections.class, "noteOpened", "result"));
        patch.in(STREAM_FETCHER, "close").replaceCall("awaitTermination", call(Connections.class, "endThread"));
        // The stream opens its closed connection again, for a last commit.
        patch.in(SOURCE + "fetch/PostgresStreamFetchTask", "execute").atReturn(evaluate("$1.close()"));
    }
}
