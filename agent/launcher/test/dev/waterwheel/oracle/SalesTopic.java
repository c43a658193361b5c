package dev.waterwheel.oracle;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** A topic on a real broker, which e2e/suite starts. */
final class SalesTopic extends SalesLog {
    private final Broker broker;
    private final int partitions;
    private final boolean upserts;
    private final boolean compacted;
    private final boolean hasSkips;
    private final KafkaProducer<String, String> producer;

    /** Of the records that the first job reads. */
    private final List<Future<RecordMetadata>> head = new ArrayList<>();

    static final class Broker implements AutoCloseable {
        private final String address;
        private final Admin admin;
        private final KafkaProducer<String, String> plain;
        private final KafkaProducer<String, String> transactional;

        Broker(String address) {
            this.address = address;
            admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address));
            plain = producer(Map.of("bootstrap.servers", address));
            transactional = producer(Map.of("bootstrap.servers", address, "transactional.id", "oracle"));
            transactional.initTransactions();
        }

        private static KafkaProducer<String, String> producer(Map<String, Object> settings) {
            return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        }

        @Override
        public void close() throws ExecutionException, InterruptedException {
            plain.close();
            transactional.close();
            admin.deleteTopics(admin.listTopics().names().get()).all().get();
            admin.close();
        }
    }

    SalesTopic(String name, Chance chance, Broker broker) throws Exception {
        super(name, chance);
        this.broker = broker;
        boolean hasOneOrder = input == Input.CHANGELOG; // what a total makes of an unknown row depends on the order
        partitions = hasOneOrder ? 1 : 1 + chance.below(3);
        upserts = hasUpserts();
        compacted = !hasOneOrder && chance.oneIn(upserts ? 2 : 8);
        hasSkips = !compacted && chance.oneIn(3); // a skipped record could have removed an earlier one
        producer = chance.oneIn(4) ? broker.transactional : broker.plain;
        Map<String, String> compaction = Map.of(
                "cleanup.policy",
                "compact,delete",
                "max.compaction.lag.ms",
                "1",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "600000");
        broker.admin
                .createTopics(
                        List.of(new NewTopic(name, partitions, (short) 1).configs(compacted ? compaction : Map.of())))
                .all()
                .get();
        story.add(partitions + " partitions" + (compacted ? ", compacted" : "")
                + (producer == broker.plain ? "" : ", transactions"));
    }

    @Override
    String options() {
        return (upserts
                        ? "'connector' = 'upsert-kafka', 'key.format' = 'raw'"
                        : "'connector' = 'kafka', 'scan.startup.mode' = 'earliest-offset', 'value.sale.input' = '"
                                + input + "'")
                + ", 'value.format' = 'sale', 'topic' = '" + name + "', 'properties.bootstrap.servers' = '"
                + broker.address + "'";
    }

    /** Compaction must leave the records that a job has yet to read, so each of the first ones has the key of a later one. */
    @Override
    void write(boolean inOrder) throws Exception {
        boolean isFirst = head.isEmpty();
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        if (producer == broker.transactional) {
            producer.beginTransaction();
        }
        for (int left = 8 + chance.below(16); left > 0; left--) {
            Sale sale = next(inOrder);
            int partition = upserts ? sale.id.hashCode() % partitions : chance.below(partitions);
            sent.add(send(partition, upserts || !isFirst ? sale.id : "s" + (written.size() + 24), sale));
            if (isFirst && hasSkips && chance.oneIn(5)) {
                skipped.put(
                        name + ":" + partition + ":"
                                + sent.get(sent.size() - 1).get().offset(),
                        sale);
            }
        }
        for (int partition = 0; partition < partitions; partition++) {
            Sale last = last();
            sent.add(send(partition, last.id, last));
        }
        if (producer == broker.transactional) {
            producer.commitTransaction();
        }
        for (Future<RecordMetadata> record : sent) {
            record.get();
        }
        head.addAll(isFirst ? sent : List.of());
    }

    private Future<RecordMetadata> send(int partition, String key, Sale sale) {
        return producer.send(new ProducerRecord<>(name, partition, key, sale.shop == null ? null : sale.toString()));
    }

    @Override
    long loseHead() throws Exception {
        RecordMetadata last = chance.anyOf(head).get();
        broker.admin
                .deleteRecords(Map.of(
                        new TopicPartition(name, last.partition()), RecordsToDelete.beforeOffset(last.offset() + 1)))
                .all()
                .get();
        return last.offset() + 1;
    }
}
