package dev.waterwheel.internals;

import static dev.waterwheel.internals.Feature.COMMIT_CHECK;
import static dev.waterwheel.internals.Feature.SOURCE_CHECK;
import static dev.waterwheel.internals.Feature.WARM_UP;
import static dev.waterwheel.internals.Owners.library;

/** The members of Kafka's client. They are public, but a job brings the library, which may be shaded. */
public final class KafkaMembers {
    private static final String PLAIN = "org.apache.kafka.";
    private static final String SHADED = "org.apache.flink.kafka.shaded." + PLAIN;
    private static final Owners ADMIN = admin("Admin");

    // Clients.
    private static final Owners CONSUMER = kafka("clients.consumer.KafkaConsumer");
    private static final Owners PRODUCER = kafka("clients.producer.KafkaProducer");
    public static final DeclaredMethod CREATE_ADMIN = ADMIN.method("create(Properties)", SOURCE_CHECK);
    public static final DeclaredMethod CLOSE_ADMIN = ADMIN.method("close(Duration)", SOURCE_CHECK);
    public static final DeclaredMethod NEW_CONSUMER = CONSUMER.method("new(Properties)", WARM_UP);
    public static final DeclaredMethod ASSIGN = CONSUMER.method("assign(Collection)", WARM_UP);
    public static final DeclaredMethod POLL = CONSUMER.method("poll(Duration)", WARM_UP);
    public static final DeclaredMethod CLOSE_CONSUMER = CONSUMER.method("close(Duration)", WARM_UP);
    public static final DeclaredMethod NEW_PRODUCER = PRODUCER.method("new(Properties)", WARM_UP);
    public static final DeclaredMethod CLOSE_PRODUCER = PRODUCER.method("close(Duration)", WARM_UP);

    // Records.
    private static final Owners RECORD = kafka("clients.consumer.ConsumerRecord");

    public static final DeclaredMethod RECORD_TOPIC = RECORD.method("topic()", SOURCE_CHECK);
    public static final DeclaredMethod RECORD_PARTITION = RECORD.method("partition()", SOURCE_CHECK);
    public static final DeclaredMethod RECORD_OFFSET = RECORD.method("offset()", SOURCE_CHECK);
    public static final DeclaredMethod RECORD_TIMESTAMP = RECORD.method("timestamp()", SOURCE_CHECK);
    public static final DeclaredMethod PARTITIONS_FOR =
            CONSUMER.method("partitionsFor(String, Duration)", SOURCE_CHECK);
    public static final DeclaredMethod END_OFFSETS = CONSUMER.method("endOffsets(Collection, Duration)", SOURCE_CHECK);
    public static final DeclaredMethod SEEK = CONSUMER.method("seek(TopicPartition, long)", SOURCE_CHECK);
    public static final DeclaredMethod CONSUMER_POSITION =
            CONSUMER.method("position(TopicPartition, Duration)", SOURCE_CHECK);
    public static final DeclaredMethod BEGINNING_OFFSETS =
            CONSUMER.method("beginningOffsets(Collection, Duration)", SOURCE_CHECK);

    // The cluster and its topics.
    public static final DeclaredMethod DESCRIBE_CLUSTER = ADMIN.method("describeCluster()", SOURCE_CHECK);
    public static final DeclaredMethod CLUSTER_ID =
            admin("DescribeClusterResult").method("clusterId()", SOURCE_CHECK);
    public static final DeclaredMethod BROKERS = admin("DescribeClusterResult").method("nodes()", SOURCE_CHECK);
    public static final DeclaredMethod BROKER_ID = kafka("common.Node").method("idString()", SOURCE_CHECK);
    public static final DeclaredMethod LIST_TOPICS = ADMIN.method("listTopics()", SOURCE_CHECK);
    public static final DeclaredMethod TOPIC_NAMES = admin("ListTopicsResult").method("names()", SOURCE_CHECK);
    public static final DeclaredMethod DESCRIBE_TOPICS = ADMIN.method("describeTopics(Collection)", SOURCE_CHECK);
    public static final DeclaredMethod EACH_TOPIC =
            admin("DescribeTopicsResult").method("topicNameValues()", SOURCE_CHECK);
    public static final DeclaredMethod ALL_TOPICS =
            admin("DescribeTopicsResult").method("allTopicNames()", SOURCE_CHECK);
    public static final DeclaredMethod TOPIC_NAME = admin("TopicDescription").method("name()", SOURCE_CHECK);
    public static final DeclaredMethod TOPIC_ID = admin("TopicDescription").method("topicId()", SOURCE_CHECK);
    public static final DeclaredMethod PARTITIONS = admin("TopicDescription").method("partitions()", SOURCE_CHECK);
    public static final DeclaredMethod DESCRIBED_PARTITION =
            kafka("common.TopicPartitionInfo").method("partition()", SOURCE_CHECK);
    public static final DeclaredMethod NEW_PARTITION =
            kafka("common.TopicPartition").method("new(String, int)", SOURCE_CHECK);
    public static final DeclaredMethod PARTITION_NUMBER =
            kafka("common.TopicPartition").method("partition()", SOURCE_CHECK);

    // Offsets.
    private static final Owners LISTED_OFFSET = admin("ListOffsetsResult$ListOffsetsResultInfo");
    public static final DeclaredMethod EARLIEST = admin("OffsetSpec").method("earliest()", SOURCE_CHECK);
    public static final DeclaredMethod LATEST = admin("OffsetSpec").method("latest()", SOURCE_CHECK);
    public static final DeclaredMethod AT_TIMESTAMP = admin("OffsetSpec").method("forTimestamp(long)", SOURCE_CHECK);
    public static final DeclaredMethod LIST_OFFSETS = ADMIN.method("listOffsets(Map)", SOURCE_CHECK);
    public static final DeclaredMethod ALL_OFFSETS = admin("ListOffsetsResult").method("all()", SOURCE_CHECK);
    public static final DeclaredMethod OFFSET = LISTED_OFFSET.method("offset()", SOURCE_CHECK);
    public static final DeclaredMethod TIMESTAMP = LISTED_OFFSET.method("timestamp()", SOURCE_CHECK);

    // The producers of a partition.
    private static final Owners PRODUCER_STATE = admin("ProducerState");
    public static final DeclaredMethod DESCRIBE_PRODUCERS = ADMIN.method("describeProducers(Collection)", SOURCE_CHECK);
    public static final DeclaredMethod ALL_PRODUCERS =
            admin("DescribeProducersResult").method("all()", SOURCE_CHECK);
    public static final DeclaredMethod ACTIVE_PRODUCERS =
            admin("DescribeProducersResult$PartitionProducerState").method("activeProducers()", SOURCE_CHECK);
    public static final DeclaredMethod COORDINATOR_EPOCH = PRODUCER_STATE.method("coordinatorEpoch()", SOURCE_CHECK);
    public static final DeclaredMethod OPEN_TRANSACTION =
            PRODUCER_STATE.method("currentTransactionStartOffset()", SOURCE_CHECK);

    // Settings.
    private static final Owners RESOURCE = kafka("common.config.ConfigResource");
    private static final Owners RESOURCE_TYPE = kafka("common.config.ConfigResource$Type");
    public static final DeclaredField OF_TOPIC = RESOURCE_TYPE.field("TOPIC", SOURCE_CHECK);
    public static final DeclaredField OF_BROKER = RESOURCE_TYPE.field("BROKER", SOURCE_CHECK);
    public static final DeclaredMethod NEW_RESOURCE = RESOURCE.method("new(ConfigResource$Type, String)", SOURCE_CHECK);
    public static final DeclaredMethod RESOURCE_NAME = RESOURCE.method("name()", SOURCE_CHECK);
    public static final DeclaredMethod DESCRIBE_CONFIGS = ADMIN.method("describeConfigs(Collection)", SOURCE_CHECK);
    public static final DeclaredMethod ALL_CONFIGS =
            admin("DescribeConfigsResult").method("all()", SOURCE_CHECK);
    public static final DeclaredMethod SETTING = admin("Config").method("get(String)", SOURCE_CHECK);
    public static final DeclaredMethod SETTING_VALUE = admin("ConfigEntry").method("value()", SOURCE_CHECK);

    // Transactions.
    private static final Owners TRANSACTION = admin("TransactionDescription");
    public static final DeclaredMethod DESCRIBE_TRANSACTIONS =
            ADMIN.method("describeTransactions(Collection)", COMMIT_CHECK);
    public static final DeclaredMethod DESCRIBED_TRANSACTIONS =
            admin("DescribeTransactionsResult").method("all()", COMMIT_CHECK);
    public static final DeclaredMethod TRANSACTION_STATE = TRANSACTION.method("state()", COMMIT_CHECK);
    public static final DeclaredMethod PRODUCER_ID = TRANSACTION.method("producerId()", COMMIT_CHECK);
    public static final DeclaredMethod PRODUCER_EPOCH = TRANSACTION.method("producerEpoch()", COMMIT_CHECK);
    public static final DeclaredField ONGOING = admin("TransactionState").field("ONGOING", COMMIT_CHECK);
    public static final DeclaredMethod NEW_LIST_OPTIONS =
            admin("ListTransactionsOptions").method("new()", COMMIT_CHECK);
    public static final DeclaredMethod FILTER_STATES =
            admin("ListTransactionsOptions").method("filterStates(Collection)", COMMIT_CHECK);
    public static final DeclaredMethod LIST_TRANSACTIONS =
            ADMIN.method("listTransactions(ListTransactionsOptions)", COMMIT_CHECK);
    public static final DeclaredMethod LISTED_TRANSACTIONS =
            admin("ListTransactionsResult").method("all()", COMMIT_CHECK);
    public static final DeclaredMethod TRANSACTIONAL_ID =
            admin("TransactionListing").method("transactionalId()", COMMIT_CHECK);
    public static final DeclaredMethod FENCE_PRODUCERS = ADMIN.method("fenceProducers(Collection)", COMMIT_CHECK);
    public static final DeclaredMethod ALL_FENCED =
            admin("FenceProducersResult").method("all()", COMMIT_CHECK);

    private static Owners admin(String name) {
        return kafka("clients.admin.".concat(name));
    }

    /** Beside change capture a job has both, and its connector for Kafka uses the shaded one. */
    private static Owners kafka(String name) {
        return library(SHADED.concat(name), PLAIN.concat(name));
    }

    private KafkaMembers() {}
}
