package dev.waterwheel.internals;

import static dev.waterwheel.internals.Feature.COMMIT_CHECK;
import static dev.waterwheel.internals.Feature.SINK_CHECK;
import static dev.waterwheel.internals.Feature.SOURCE_CHECK;
import static dev.waterwheel.internals.Feature.SQL;
import static dev.waterwheel.internals.Feature.STATE_CHECK;
import static dev.waterwheel.internals.Owners.flink;
import static dev.waterwheel.internals.Owners.library;

/** The members of connectors. A version of Flink stands for the connectors that flink/connector has for it. */
public final class ConnectorMembers {
    private static final String CONNECTOR = "org.apache.flink.connector.";
    private static final String API = "org.apache.flink.api.connector.";
    private static final String FUNCTIONS = "org.apache.flink.streaming.api.functions.";
    private static final String KAFKA_TABLE = "org.apache.flink.streaming.connectors.kafka.table.";
    private static final String CDC = "org.apache.flink.cdc.";

    // Any source or sink.
    public static final DeclaredMethod SPLIT_SERIALIZER =
            flink(API + "source.Source").method("getSplitSerializer()", STATE_CHECK);
    public static final DeclaredMethod ENUMERATOR_SERIALIZER =
            flink(API + "source.Source").method("getEnumeratorCheckpointSerializer()", STATE_CHECK);
    public static final DeclaredMethod WRITER_SERIALIZER =
            flink(API + "sink2.SupportsWriterState").method("getWriterStateSerializer()", STATE_CHECK);
    public static final DeclaredMethod COMMITTABLE_SERIALIZER =
            flink(API + "sink2.SupportsCommitter").method("getCommittableSerializer()", STATE_CHECK);

    // Generated rows.
    private static final Owners SEQUENCE = flink(API + "source.lib.NumberSequenceSource");
    public static final DeclaredField SEQUENCE_FROM = SEQUENCE.field("from", STATE_CHECK);
    public static final DeclaredField SEQUENCE_TO = SEQUENCE.field("to", STATE_CHECK);
    public static final DeclaredField NUMBER_SOURCE =
            library(CONNECTOR + "datagen.source.DataGeneratorSource").field("numberSource", STATE_CHECK);
    public static final DeclaredField NUMBER_OF_ROWS =
            library(FUNCTIONS + "source.datagen.DataGeneratorSource").field("numberOfRows", SINK_CHECK);

    // Files.
    private static final String FILE_SINK = CONNECTOR + "file.sink.FileSink";
    private static final String OLD_SINK_1 = FUNCTIONS + "sink.filesystem.StreamingFileSink";
    private static final String OLD_SINK_2 = FUNCTIONS + "sink.filesystem.legacy.StreamingFileSink";
    private static final Owners FILE_SINK_BUILDERS =
            library(FILE_SINK + "$RowFormatBuilder", FILE_SINK + "$BulkFormatBuilder");
    private static final Owners BUILDERS = FILE_SINK_BUILDERS
            .before("2.0", OLD_SINK_1 + "$RowFormatBuilder", OLD_SINK_1 + "$BulkFormatBuilder")
            .since("2.0", OLD_SINK_2 + "$RowFormatBuilder", OLD_SINK_2 + "$BulkFormatBuilder");
    private static final Owners TABLE_POLICY = library(CONNECTOR + "file.table.FileSystemTableSink$TableRollingPolicy");
    public static final DeclaredField INPUT_PATHS =
            library(CONNECTOR + "file.src.FileSource").field("inputPaths", STATE_CHECK);
    public static final DeclaredField FILE_ENUMERATOR =
            library(CONNECTOR + "file.src.FileSource").field("enumeratorFactory", SQL);
    public static final DeclaredField FILE_ASSIGNER =
            library(CONNECTOR + "file.src.FileSource").field("assignerFactory", SQL);
    public static final DeclaredField BUCKETS_BUILDER = library(
                    FILE_SINK, CONNECTOR + "file.table.stream.AbstractStreamingWriter")
            .before("2.0", OLD_SINK_1)
            .since("2.0", OLD_SINK_2)
            .field("bucketsBuilder", SINK_CHECK);
    public static final DeclaredField BASE_PATH = BUILDERS.field("basePath", SINK_CHECK);
    public static final DeclaredField ROLLING_POLICY = BUILDERS.field("rollingPolicy", SINK_CHECK);
    public static final DeclaredField COMPACT_STRATEGY = FILE_SINK_BUILDERS.field("compactStrategy", SINK_CHECK);
    public static final DeclaredField ROLLOVER_INTERVAL = TABLE_POLICY.field("rollingTimeInterval", SINK_CHECK);
    public static final DeclaredField ROLLS_ON_CHECKPOINT = TABLE_POLICY.field("rollOnCheckpoint", SINK_CHECK);
    public static final DeclaredMethod SHOULD_ROLL_ON_CHECKPOINT = library(
                    FUNCTIONS + "sink.filesystem.rollingpolicies.CheckpointRollingPolicy")
            .method("shouldRollOnCheckpoint(PartFileInfo)", SINK_CHECK);

    // Kafka's source.
    private static final Owners KAFKA_SOURCE = library(CONNECTOR + "kafka.source.KafkaSource");
    private static final Owners OFFSETS = library(CONNECTOR + "kafka.source.enumerator.initializer.OffsetsInitializer");
    public static final DeclaredField DESERIALIZER = KAFKA_SOURCE.field("deserializationSchema", STATE_CHECK);
    public static final DeclaredField CONSUMER_SETTINGS = KAFKA_SOURCE.field("props", STATE_CHECK);
    public static final DeclaredField SUBSCRIBER = KAFKA_SOURCE.field("subscriber", STATE_CHECK);
    public static final DeclaredField TOPICS = library(
                    CONNECTOR + "kafka.source.enumerator.subscriber.TopicListSubscriber")
            .field("topics", SOURCE_CHECK);
    public static final DeclaredField UPSERT_MODE =
            library(KAFKA_TABLE + "DynamicKafkaDeserializationSchema").field("upsertMode", STATE_CHECK);
    public static final DeclaredField STARTING_OFFSETS = KAFKA_SOURCE.field("startingOffsetsInitializer", SQL);
    public static final DeclaredField RECORD_FORMAT = KAFKA_SOURCE.field("deserializationSchema", SQL);
    private static final Owners FORMAT =
            library(CONNECTOR + "kafka.source.reader.deserializer.KafkaRecordDeserializationSchema");
    public static final DeclaredMethod DESERIALIZE = FORMAT.method("deserialize", SQL);
    public static final DeclaredMethod OPEN_FORMAT = FORMAT.method("open", SOURCE_CHECK);
    public static final DeclaredMethod FROM_EARLIEST = OFFSETS.method("earliest()", SQL);
    public static final DeclaredMethod FROM_TIMESTAMP = OFFSETS.method("timestamp(long)", SQL);

    // Kafka's sink.
    private static final Owners KAFKA_SINK = library(CONNECTOR + "kafka.sink.KafkaSink");
    private static final Owners COMMITTABLE = library(CONNECTOR + "kafka.sink.KafkaCommittable");
    public static final DeclaredField PRODUCER_SETTINGS = KAFKA_SINK.field("kafkaProducerConfig", SINK_CHECK);
    public static final DeclaredField TRANSACTION_PREFIX = KAFKA_SINK.field("transactionalIdPrefix", SINK_CHECK);
    public static final DeclaredField DELIVERY_GUARANTEE = KAFKA_SINK.field("deliveryGuarantee", SINK_CHECK);
    public static final DeclaredField TRANSACTION_NAMING =
            library().since("2.0", CONNECTOR + "kafka.sink.KafkaSink").field("transactionNamingStrategy", SINK_CHECK);
    public static final DeclaredField SEMANTIC = library()
            .before("2.0", "org.apache.flink.streaming.connectors.kafka.FlinkKafkaProducer")
            .field("semantic", SINK_CHECK);
    public static final DeclaredField WRAPPED_SINK =
            library(KAFKA_TABLE + "ReducingUpsertSink").field("wrappedSink", SINK_CHECK);
    public static final DeclaredField COMMITTER_SETTINGS = library()
            .before("2.0", CONNECTOR + "kafka.sink.KafkaCommitter")
            .since("2.0", CONNECTOR + "kafka.sink.internal.KafkaCommitter")
            .field("kafkaProducerConfig", COMMIT_CHECK);
    public static final DeclaredMethod COMMITTABLE_ID = COMMITTABLE.method("getTransactionalId()", COMMIT_CHECK);
    public static final DeclaredMethod COMMITTABLE_PRODUCER = COMMITTABLE.method("getProducerId()", COMMIT_CHECK);
    public static final DeclaredMethod COMMITTABLE_EPOCH = COMMITTABLE.method("getEpoch()", COMMIT_CHECK);
    public static final DeclaredMethod COMMITTABLE_WRITER = COMMITTABLE.method("getProducer()", COMMIT_CHECK);

    // Change capture.
    private static final String POSTGRES_SETTINGS =
            CDC + "connectors.postgres.source.config.PostgresSourceConfigFactory";
    private static final String MYSQL_SETTINGS = CDC + "connectors.mysql.source.config.MySqlSourceConfigFactory";
    private static final Owners CAPTURE = library(POSTGRES_SETTINGS, MYSQL_SETTINGS);
    public static final DeclaredField FUNCTION_SETTINGS =
            library(CDC + "debezium.DebeziumSourceFunction").field("properties", SOURCE_CHECK);
    public static final DeclaredField HOSTNAME = CAPTURE.field("hostname", SOURCE_CHECK);
    public static final DeclaredField PORT = CAPTURE.field("port", SOURCE_CHECK);
    public static final DeclaredField USERNAME = CAPTURE.field("username", SOURCE_CHECK);
    public static final DeclaredField PASSWORD = CAPTURE.field("password", SOURCE_CHECK);
    public static final DeclaredField DEBEZIUM_SETTINGS = CAPTURE.field("dbzProperties", SOURCE_CHECK);
    public static final DeclaredField TABLE_LIST = CAPTURE.field("tableList", SOURCE_CHECK);
    public static final DeclaredField READS_ADDED_TABLES = CAPTURE.field("scanNewlyAddedTableEnabled", SOURCE_CHECK);
    public static final DeclaredField DATABASE_NAME = library(POSTGRES_SETTINGS).field("database", SOURCE_CHECK);
    public static final DeclaredField SLOT_NAME = library(POSTGRES_SETTINGS).field("slotName", SOURCE_CHECK);
    public static final DeclaredField PLUGIN_NAME = library(POSTGRES_SETTINGS).field("pluginName", SOURCE_CHECK);
    public static final DeclaredField JDBC_SETTINGS = library(MYSQL_SETTINGS).field("jdbcProperties", SOURCE_CHECK);
    public static final DeclaredField SERVER_IDS = library(MYSQL_SETTINGS).field("serverIdRange", SOURCE_CHECK);

    // Paimon.
    public static final DeclaredField TABLE_OPTIONS =
            library("org.apache.paimon.flink.source.ContinuousFileStoreSource").field("options", SOURCE_CHECK);

    // Iceberg.
    public static final DeclaredField LAST_COMMITTED = library("org.apache.iceberg.flink.sink.IcebergFilesCommitter")
            .field("maxCommittedCheckpointId", COMMIT_CHECK);

    private ConnectorMembers() {}
}
