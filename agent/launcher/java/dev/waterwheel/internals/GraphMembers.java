package dev.waterwheel.internals;

import static dev.waterwheel.internals.Feature.COMMIT_CHECK;
import static dev.waterwheel.internals.Feature.EXPORT;
import static dev.waterwheel.internals.Feature.RESCALE;
import static dev.waterwheel.internals.Feature.SQL;
import static dev.waterwheel.internals.Feature.SQL_EDITS;
import static dev.waterwheel.internals.Feature.START;
import static dev.waterwheel.internals.Feature.STATE_CHECK;
import static dev.waterwheel.internals.Feature.TRY;
import static dev.waterwheel.internals.Feature.WARM_UP;
import static dev.waterwheel.internals.Owners.flink;
import static dev.waterwheel.internals.Owners.library;
import static dev.waterwheel.internals.Owners.table;

/** The members of Flink's graphs, of their operators, and of their state. */
public final class GraphMembers {
    private static final String STREAMING = "org.apache.flink.streaming.";
    private static final String TABLE = "org.apache.flink.table.runtime.";
    private static final String OPERATOR_STATE = "org.apache.flink.runtime.checkpoint.OperatorState";
    private static final String KRYO = "org.apache.flink.api.java.typeutils.runtime.kryo.";

    // Nodes.
    private static final Owners NODE = flink(STREAMING + "api.graph.StreamNode");
    public static final DeclaredField MAX_PARALLELISM = NODE.field("maxParallelism", START);
    public static final DeclaredMethod SET_MAX_PARALLELISM = NODE.method("setMaxParallelism(int)", SQL);
    public static final DeclaredMethod SET_UID = NODE.method("setTransformationUID(String)", SQL);
    public static final DeclaredField OPERATOR_FACTORY = NODE.field("operatorFactory", COMMIT_CHECK);

    // Operators of a mini-batch.
    public static final DeclaredField BATCH_FUNCTION =
            table(TABLE + "operators.bundle.AbstractMapBundleOperator").field("function", SQL_EDITS);
    public static final DeclaredField ROW_COMPARISON = table(
                    TABLE + "operators.aggregate.MiniBatchGroupAggFunction",
                    TABLE + "operators.aggregate.MiniBatchGlobalGroupAggFunction",
                    TABLE + "operators.deduplicate.ProcTimeMiniBatchDeduplicateKeepLastRowFunction")
            .field("genRecordEqualiser", SQL_EDITS);

    // Snapshots.
    public static final DeclaredField OPERATOR_ID = flink(OPERATOR_STATE).field("operatorID", START);
    public static final DeclaredField SAVED_MAX_PARALLELISM =
            flink(OPERATOR_STATE).field("maxParallelism", EXPORT);
    public static final DeclaredField OPERATOR_NAME =
            flink().since("2.0", OPERATOR_STATE).field("operatorName", STATE_CHECK);
    public static final DeclaredField OPERATOR_UID =
            flink().since("2.0", OPERATOR_STATE).field("operatorUid", STATE_CHECK);
    public static final DeclaredMethod NEW_OPERATOR_STATE =
            flink(OPERATOR_STATE).method("new(OperatorID, int, int) | new(String, String, OperatorID, int, int)", SQL);
    public static final DeclaredField KRYO_DATA =
            flink(KRYO + "KryoSerializerSnapshot").field("snapshotData", STATE_CHECK);
    public static final DeclaredField KRYO_TYPE =
            flink(KRYO + "KryoSerializerSnapshotData").field("typeClass", STATE_CHECK);

    // Operators.
    public static final DeclaredField TASK_ENVIRONMENT =
            flink(STREAMING + "runtime.tasks.StreamTask").field("environment", TRY);
    private static final Owners COMMITTER = flink(STREAMING + "runtime.operators.sink.CommitterOperatorFactory");
    private static final Owners SOURCE_OPERATOR = flink(STREAMING + "api.operators.SourceOperatorFactory");
    private static final Owners WINDOW = flink(STREAMING + "runtime.operators.windowing.WindowOperator");
    public static final DeclaredField SOURCE = SOURCE_OPERATOR.field("source", STATE_CHECK);
    public static final DeclaredField REPLAYED_SOURCE = SOURCE_OPERATOR.field("source", SQL);
    public static final DeclaredField SOURCE_WATERMARKS = SOURCE_OPERATOR.field("watermarkStrategy", SQL);
    public static final DeclaredField OPERATOR_OUTPUT =
            flink(STREAMING + "api.operators.AbstractStreamOperator").field("output", SQL);
    public static final DeclaredField SINK = COMMITTER
            .and(STREAMING + "runtime.operators.sink.SinkWriterOperatorFactory")
            .field("sink", STATE_CHECK);
    public static final DeclaredField COMMITTED_SINK = COMMITTER.field("sink", COMMIT_CHECK);
    public static final DeclaredField USER_FUNCTION =
            flink(STREAMING + "api.operators.AbstractUdfStreamOperator").field("userFunction", STATE_CHECK);
    public static final DeclaredField WINDOW_STATE = WINDOW.field("windowStateDescriptor", STATE_CHECK);
    public static final DeclaredField WINDOW_ASSIGNER = WINDOW.field("windowAssigner", STATE_CHECK);
    public static final DeclaredField EVICTING_WINDOW_STATE = flink(
                    STREAMING + "runtime.operators.windowing.EvictingWindowOperator")
            .field("evictingWindowStateDescriptor", STATE_CHECK);
    public static final DeclaredField REDUCE_SERIALIZER =
            flink(STREAMING + "api.operators.StreamGroupedReduceOperator").field("serializer", STATE_CHECK);
    public static final DeclaredField TIMERS = flink(
                    STREAMING + "api.operators.AbstractStreamOperator",
                    STREAMING + "api.operators.AbstractStreamOperatorV2")
            .field("timeServiceManager", TRY);

    // Operators of the Table API.
    private static final Owners GENERATED = library(TABLE + "generated.GeneratedClass");
    public static final DeclaredField ROW_TYPES =
            library(TABLE + "typeutils.RowDataSerializer").field("types", STATE_CHECK);
    public static final DeclaredField ACCUMULATOR_TYPES = library(
                    TABLE + "operators.aggregate.GroupAggFunction",
                    TABLE + "operators.aggregate.GroupTableAggFunction",
                    TABLE + "operators.aggregate.MiniBatchGlobalGroupAggFunction",
                    TABLE + "operators.aggregate.MiniBatchGroupAggFunction",
                    TABLE + "operators.over.AbstractRowTimeUnboundedPrecedingOver",
                    TABLE + "operators.over.ProcTimeRangeBoundedPrecedingFunction",
                    TABLE + "operators.over.ProcTimeRowsBoundedPrecedingFunction",
                    TABLE + "operators.over.RowTimeRangeBoundedPrecedingFunction",
                    TABLE + "operators.over.RowTimeRowsBoundedPrecedingFunction",
                    TABLE + "operators.over.ProcTimeUnboundedPrecedingFunction")
            .since(
                    "2.1",
                    TABLE + "operators.over.NonTimeRangeUnboundedPrecedingFunction",
                    TABLE + "operators.over.RowTimeUnboundedPrecedingOverFunctionV2")
            .field("accTypes", STATE_CHECK);
    public static final DeclaredField IS_INSERT_ONLY =
            library(TABLE + "operators.source.InputConversionOperator").field("isInsertOnly", STATE_CHECK);
    public static final DeclaredField GENERATED_CODE = GENERATED.field("code", RESCALE);
    public static final DeclaredField GENERATED_REFERENCES = GENERATED.field("references", RESCALE);
    public static final DeclaredField GENERATED_SPLIT_CODE = GENERATED.field("splitCode", WARM_UP);
    public static final DeclaredField GENERATED_NAME = GENERATED.field("className", WARM_UP);
    public static final DeclaredMethod COMPILE =
            library(TABLE + "generated.CompileUtils").method("compile(ClassLoader, String, String)", WARM_UP);

    private GraphMembers() {}
}
