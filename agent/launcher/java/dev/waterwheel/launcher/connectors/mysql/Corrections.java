package dev.waterwheel.launcher.connectors.mysql;

import static dev.waterwheel.launcher.patch.Code.call;

import dev.waterwheel.launcher.connectors.cdc.EngineCorrections;
import dev.waterwheel.launcher.connectors.cdc.hooks.Connections;
import dev.waterwheel.launcher.connectors.mysql.hooks.Chunks;
import dev.waterwheel.launcher.connectors.mysql.hooks.Queues;
import dev.waterwheel.launcher.connectors.mysql.hooks.Streaming;
import dev.waterwheel.launcher.patch.Patch;
import dev.waterwheel.launcher.patch.Patches;
import java.util.List;

/** The faults of mysql-cdc 3.5 and 3.6 with Debezium 1.9, and the places at which each is corrected. The hooks say why. */
final class Corrections {
    private static final String DEBEZIUM = "io/debezium/";
    private static final String DISPATCHER = DEBEZIUM + "pipeline/EventDispatcher";
    private static final String MYSQL = DEBEZIUM + "connector/mysql/";
    static final String OFFSET = MYSQL + "MySqlOffsetContext";
    private static final String STREAM = MYSQL + "MySqlStreamingChangeEventSource";
    private static final String CLIENT = "com/github/shyiko/mysql/binlog/BinaryLogClient";

    private static final String CDC = "org/apache/flink/cdc/connectors/mysql/debezium/";
    private static final String LOG_READER = CDC + "reader/BinlogSplitReader";
    private static final String CHUNK_READER = CDC + "reader/SnapshotSplitReader";
    private static final String SPLIT_READER = "org/apache/flink/cdc/connectors/mysql/source/reader/MySqlSplitReader";

    private Corrections() {}

    static void apply(Patches classes) {
        if (!classes.has(LOG_READER)) {
            return;
        }
        if (classes.correct("a restore can lose or repeat changes", Corrections::correctPosition)) {
            classes.correct("a TRUNCATE is not noticed", Corrections::noteTruncates);
        }
        classes.correct("the first read in chunks can lose a change", Corrections::correctChunks);
        classes.correct("the first read can stand still after a restore", Corrections::renewChunkReaders);
        classes.correct("a source stops late under a backlog", Corrections::correctEnd);
        classes.correct("a restored job can leave connections", Corrections::prepareEnd);
        EngineCorrections.apply(classes);
    }

    private static void correctPosition(Patch patch) {
        patch.in(OFFSET + "$Loader", "load").atReturn(call(Streaming.class, "restore", "result", "$1"));
        patch.in(STREAM, "handleEvent").atEntry(call(Streaming.class, "beginEvent", "$2"));
        patch.in(STREAM, "handleRotateLogsEvent").atEntry(call(Streaming.class, "noteFile"));
        patch.in(STREAM, "handleQueryEvent").afterCall("getSql", call(Streaming.class, "nameBoundary", "result"));
        patch.in(OFFSET, "startGtid").atEntry(call(Streaming.class, "noteGtid", "this.currentGtidSet"));
        patch.in(OFFSET, "startNextTransaction").atEntry(call(Streaming.class, "noteBegin"));
        patch.in(OFFSET, "setRowNumber").atEntry(call(Streaming.class, "noteRow", "$1"));
        patch.in(OFFSET, "completeEvent").atEntry(call(Streaming.class, "noteEventEnd"));
        patch.in(OFFSET, "commitTransaction").atEntry(call(Streaming.class, "noteCommit"));
        patch.in(OFFSET, "getOffset").atReturn(call(Streaming.class, "describe", "result"));
        patch.in(DISPATCHER + "$StreamingChangeRecordReceiver", "changeRecord")
                .returnIf(call(Streaming.class, "dropsRecord", "$3", "$7"));
        patch.in(CLIENT, "updateClientBinlogFilenameAndPosition").returnIf(call(Streaming.class, "keepsAddress"));
        patch.in(LOG_READER, "hasEnterPureBinlogPhase")
                .afterCall(
                        "isAfter",
                        call(
                                Streaming.class,
                                "followsStart",
                                "result",
                                "this.finishedSplitsInfo",
                                "this.currentBinlogSplit.getStartingOffset().getOffset()"));

        // Debezium would go back to the last checkpoint by itself, while the rest of the job does not.
        patch.in(MYSQL + "MySqlErrorHandler", "isRetriable").alwaysReturn(false);
    }

    private static void noteTruncates(Patch patch) {
        patch.in(MYSQL + "antlr/listener/TruncateTableParserListener", "enterTruncateTable")
                .afterCall("parseQualifiedTableId", call(Streaming.class, "noteTruncate", "result"));
        for (String dispatcher : List.of(DISPATCHER, CDC + "dispatcher/EventDispatcherImpl")) {
            patch.in(dispatcher, "dispatchSchemaChangeEvent")
                    .afterCall("isIncluded", call(Streaming.class, "noteTable", "result"));
        }
        patch.in(DEBEZIUM + "heartbeat/HeartbeatImpl", "heartbeat")
                .afterCall("expired", call(Streaming.class, "sendsHeartbeat", "result"));
        patch.in(EngineCorrections.FUNCTION, "run")
                .atEntry(call(Streaming.class, "askForHeartbeats", "this.properties"));
    }

    private static void correctChunks(Patch patch) {
        patch.in(CHUNK_READER + "$SnapshotSplitChangeEventSourceContextImpl", "setLowWatermark")
                .atEntry(call(Chunks.class, "noteStart", "$1", "$1.getGtidSet()"));
        patch.in(CDC + "task/MySqlSnapshotSplitReadTask", "createDataEventsForTable")
                .atEntry(call(
                        Chunks.class,
                        "awaitCommits",
                        "this.sourceConfig.getHostname()",
                        "this.sourceConfig.getPort()",
                        "$3.primaryKeyColumnNames()"));
        patch.in(CHUNK_READER, "createBackfillBinlogSplit")
                .afterCall("getLowWatermark", call(Chunks.class, "chooseStart", "result"));
    }

    private static void renewChunkReaders(Patch patch) {
        patch.in(SPLIT_READER, "pollSplitRecords")
                .replaceCall("poll", call(Chunks.class, "takeNext", "this.currentReader"));
    }

    private static void prepareEnd(Patch patch) {
        patch.in(DEBEZIUM + "jdbc/JdbcConnection", "<init>")
                .atReturn(call(Connections.class, "prepareEnd", "this.statementCache"));
    }

    private static void correctEnd(Patch patch) {
        patch.in(CDC + "task/context/StatefulTaskContext", "close")
                .atEntry(call(Queues.class, "abandon", "this.queue"));
        patch.in(DEBEZIUM + "connector/base/ChangeEventQueue", "doEnqueue")
                .afterCall("size", call(Queues.class, "countRecords", "result", "this.maxQueueSize", "this"));
    }
}
