package dev.waterwheel.launcher.connectors.postgres;

import static dev.waterwheel.launcher.patch.Code.call;
import static dev.waterwheel.launcher.patch.Code.evaluate;
import static dev.waterwheel.launcher.patch.Code.invoke;

import dev.waterwheel.launcher.connectors.cdc.EngineCorrections;
import dev.waterwheel.launcher.connectors.cdc.hooks.Connections;
import dev.waterwheel.launcher.connectors.postgres.hooks.Chunks;
import dev.waterwheel.launcher.connectors.postgres.hooks.FirstRead;
import dev.waterwheel.launcher.connectors.postgres.hooks.Retraction;
import dev.waterwheel.launcher.connectors.postgres.hooks.Streaming;
import dev.waterwheel.launcher.connectors.postgres.hooks.TableNames;
import dev.waterwheel.launcher.patch.Code;
import dev.waterwheel.launcher.patch.Patch;
import dev.waterwheel.launcher.patch.Patches;
import java.util.List;

/** The faults of postgres-cdc 3.5 and 3.6 with Debezium 1.9, and the places at which each is corrected. The hooks say why. */
final class Corrections {
    private static final String DEBEZIUM = "io/debezium/";
    private static final String POSTGRES = DEBEZIUM + "connector/postgresql/";
    static final String OFFSET = POSTGRES + "PostgresOffsetContext";
    private static final String STREAM = POSTGRES + "PostgresStreamingChangeEventSource";
    private static final String REPLICATION = POSTGRES + "connection/PostgresReplicationConnection";
    private static final String PGOUTPUT = POSTGRES + "connection/pgoutput/PgOutputMessageDecoder";
    private static final String EMITTER = POSTGRES + "PostgresChangeRecordEmitter";
    static final String COORDINATOR = POSTGRES + "PostgresChangeEventSourceCoordinator";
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
        boolean hasPosition = classes.correct("a restore can lose or repeat changes", Corrections::correctPosition);
        if (hasPosition) {
            classes.correct("the first read in chunks can lose or repeat changes", Corrections::correctChunks);
            classes.correct("a TRUNCATE is not noticed", Corrections::noteTruncates);
        }
        classes.correct(
                "a failure just after the first read in chunks can lose changes", Corrections::correctConfirmation);
        classes.correct("each decoder but pgoutput can lose all changes", Corrections::correctTableNames);
        if (classes.correct("a first read that begins again can repeat changes", Corrections::correctFirstRead)
                && hasPosition) {
            classes.correct("a first read that begins again leaves deleted rows", Corrections::retractOldRows);
        }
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
        patch.in(EMITTER, "emitTruncateRecord").returnIf(call(Streaming.class, "dropsTruncate"));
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

    /** Debezium's own stream runs once before the first read. Without an offset, it begins at the position of the slot. */
    private static void retractOldRows(Patch patch) {
        Code isUnderWay = call(Retraction.class, "isUnderWay");
        patch.in(EngineCorrections.FUNCTION, "run").atEntry(call(Retraction.class, "noteAttempt", "this"));
        // This comes between the call and FirstRead, which hides the slot.
        patch.in(POSTGRES + "PostgresConnectorTask", "start")
                .afterCall(
                        "getReplicationSlotState",
                        call(
                                Retraction.class,
                                "noteSlot",
                                "result",
                                "$1.asProperties()",
                                "this.jdbcConnection.connection()"));
        patch.in(REPLICATION, "parseSlotCreation")
                .atReturn(call(Retraction.class, "holdView", "result.snapshotName()", "result.startLsn().asLong()"));
        patch.in(DEBEZIUM + "jdbc/JdbcConnection", "commit").replaceCall("commit", call(Retraction.class, "commit"));
        patch.in(PGOUTPUT, "close").returnIf(isUnderWay); // it would close the connection of the view
        patch.in(POSTGRES + "PostgresSnapshotChangeEventSource", "setSnapshotTransactionIsolationLevel")
                .returnIf(call(Retraction.class, "end"));

        patch.in(COORDINATOR, "executeCatchUpStreaming").beginIf(isUnderWay, invoke("streamEvents", "$1", "$3", "$4"));
        patch.in(REPLICATION, "initReplicationSlot")
                .afterCall("getSlotInfo", call(Retraction.class, "noteSlotPosition", "result.latestFlushedLsn()"));
        patch.in(REPLICATION, "initReplicationSlot")
                .afterCall("startLsn", call(Retraction.class, "chooseStart", "result"));
        patch.in(STREAM, "processMessages").beginIf(isUnderWay, evaluate("$3.preSnapshotStart()"));
        patch.in(STREAM, "processMessages").afterCall("isRunning", call(Retraction.class, "streamsOn", "result"));
        patch.in(PGOUTPUT, "handleBeginMessage").atEntry(call(Retraction.class, "noteBegin", "$1"));
        patch.in(OFFSET, "getOffset").atReturn(call(Retraction.class, "describe", "result"));

        for (String method : List.of("decodeUpdate", "decodeDelete")) {
            patch.in(PGOUTPUT, method).atEntry(call(Retraction.class, "noteChange", "$1"));
        }
        patch.in(POSTGRES + "PostgresEventDispatcher", "dispatchLogicalDecodingMessage")
                .returnIf(isUnderWay);
        patch.in(EMITTER, "getNewColumnValues").returnIf(isUnderWay, evaluate("this.getOldColumnValues()"));
        patch.in(EMITTER, "emitChangeRecords").returnIf(isUnderWay);
        patch.in(EMITTER, "emitChangeRecords")
                .beginIf(
                        call(Retraction.class, "givesPair", "this.getOperation()"),
                        invoke("emitReadRecord", "$2", "$1"),
                        invoke("emitDeleteRecord", "$2", "$1"));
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
