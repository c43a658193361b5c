package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_EPOCH;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_ID;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_PRODUCER;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_WRITER;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTER_SETTINGS;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBED_TRANSACTIONS;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_TRANSACTIONS;
import static dev.waterwheel.internals.KafkaMembers.PRODUCER_EPOCH;
import static dev.waterwheel.internals.KafkaMembers.PRODUCER_ID;
import static dev.waterwheel.internals.KafkaMembers.TRANSACTION_STATE;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.internals.Misfit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.function.SupplierWithException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Flink's metric failedCommittables count only transactions that may be lost. It commits and aborts nothing itself.
 *
 * <p>After a restore the connector commits the snapshot's transactions again. With transaction.version 2 a commit raises the
 * producer's epoch, as a timeout does, so both end as "producer fenced". The broker knows which it was, until it forgets the
 * transaction. From then on only the {@link CommitRecord} does, and the connector alone would fail at each start.
 */
final class KafkaCommits<T> implements Committer<T> {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaCommits.class);
    private static final String FENCED = ".common.errors.ProducerFencedException";
    private static final String FORGOTTEN = ".common.errors.InvalidPidMappingException";
    private static final String COMMITTER_OF_VERSION_3 = ".sink.KafkaCommitter";
    private static final int TIMEOUT_SECONDS = 30;

    /** A snapshot has one transaction of each task, and one more for each checkpoint that failed just before it. */
    private static final int RECORDED = 32;

    private final SupplierWithException<Committer<T>, Exception> factory;
    private final CommitRecord record;
    private final String operator;
    private final Deque<Transaction> lastCommitted = new ArrayDeque<>();
    private Committer<T> committer;

    KafkaCommits(Committer<T> committer, SupplierWithException<Committer<T>, Exception> factory, CommitRecord record, String operator) {
        this.committer = committer;
        this.factory = factory;
        this.record = record;
        this.operator = operator;
    }

    @Override
    public void commit(Collection<CommitRequest<T>> requests) throws IOException, InterruptedException {
        for (CommitRequest<T> given : requests) {
            Request request = new Request(given);
            committer.commit(List.of(request));
            if (request.isCommitted) {
                identify(given.getCommittable()).ifPresent(lastCommitted::addLast);
            }
            if (lastCommitted.size() > RECORDED) {
                lastCommitted.removeFirst();
            }
            if (request.isForgotten && committer.getClass().getName().endsWith(COMMITTER_OF_VERSION_3)) {
                replaceCommitter();
            }
        }
    }

    /** Version 3 of the connector expects its task to fail now. It would use the failed producer for the next transaction. */
    private void replaceCommitter() throws IOException {
        try {
            committer.close();
            committer = factory.get();
        } catch (Exception e) {
            throw new IOException("The committer of a Kafka sink cannot be created again", e);
        }
    }

    @Override
    public void close() throws Exception {
        try {
            if (!lastCommitted.isEmpty()) {
                record.add(operator, lastCommitted);
            }
        } finally {
            committer.close();
        }
    }

    /** Empty: the job brings a connector with other members. Its commits must work all the same. */
    private Optional<Transaction> identify(T committable) {
        try {
            String brokers = String.valueOf(COMMITTER_SETTINGS.<Properties>get(committer).get("bootstrap.servers"));
            return Optional.of(new Transaction(brokers, COMMITTABLE_ID.call(committable),
                    COMMITTABLE_PRODUCER.<Long>call(committable), COMMITTABLE_EPOCH.<Short>call(committable)));
        } catch (Misfit | ClassCastException | LinkageError e) {
            LOG.debug("The commit of {} cannot be recorded", committable, e);
            return Optional.empty();
        }
    }

    private boolean isRecorded(T committable) {
        boolean recorded = identify(committable).filter(record::has).isPresent();
        if (recorded) {
            LOG.warn("Already committed, nothing is lost: {}. The state storage records its commit", committable);
        }
        return recorded;
    }

    private static boolean saysForgotten(Throwable failure) {
        return ExceptionUtils.findThrowable(failure, cause -> cause.getClass().getName().endsWith(FORGOTTEN)).isPresent();
    }

    /** False unless the broker proves it. A higher epoch belongs to a later transaction with the same id. */
    private boolean wasCommitted(T committable, Class<?> fenced) {
        try {
            Object transaction = describe(COMMITTABLE_ID.call(committable), fenced);
            String state = ((Enum<?>) TRANSACTION_STATE.call(transaction)).name();
            boolean committed = (state.equals("COMPLETE_COMMIT") || state.equals("PREPARE_COMMIT"))
                    && PRODUCER_ID.call(transaction).equals(COMMITTABLE_PRODUCER.call(committable))
                    && (int) PRODUCER_EPOCH.call(transaction) == (short) COMMITTABLE_EPOCH.call(committable) + 1;
            LOG.warn("{}: {}. The broker has {}", committed ? "Already committed, nothing is lost" : "Possibly lost", committable, transaction);
            return committed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception | LinkageError e) {
            LOG.warn("Possibly lost: {}. The broker did not describe it", committable, e);
        }
        return false;
    }

    /** Asks with the sink's own login and client library, which may be shaded: the exception shows where it is. */
    private Object describe(Object id, Class<?> fenced) throws Exception {
        Class<?> type = Classes.named(fenced.getName().replace(FENCED, ".clients.admin.Admin"), fenced.getClassLoader());
        Object admin = CREATE_ADMIN.call(type, COMMITTER_SETTINGS.<Object>get(committer));
        try {
            Object result = DESCRIBE_TRANSACTIONS.call(admin, List.of(id));
            return DESCRIBED_TRANSACTIONS.<Future<Map<?, ?>>>call(result).get(TIMEOUT_SECONDS, TimeUnit.SECONDS).get(id);
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    private final class Request implements CommitRequest<T> {
        private final CommitRequest<T> request;

        /** A committer signals nothing after a success. */
        boolean isCommitted = true;

        boolean isForgotten;

        Request(CommitRequest<T> request) {
            this.request = request;
        }

        @Override
        public void signalFailedWithKnownReason(Throwable cause) {
            boolean isFenced = cause.getClass().getName().endsWith(FENCED);
            isCommitted = isRecorded(getCommittable()) || isFenced && wasCommitted(getCommittable(), cause.getClass());
            signalOutcome(cause);
        }

        /**
         * Fails the task as Flink does, but counts nothing: the transaction stays in the checkpoint and is committed again. No further
         * try helps a forgotten one. If its writer still runs, it fails once all the same: the agent reads the count only after a restore.
         */
        @Override
        public void signalFailedWithUnknownReason(Throwable cause) {
            isForgotten = saysForgotten(cause);
            if (!isForgotten || COMMITTABLE_WRITER.<Optional<?>>call(getCommittable()).isPresent()) {
                throw new IllegalStateException("Failed to commit " + getCommittable(), cause);
            }
            isCommitted = isRecorded(getCommittable());
            if (!isCommitted) {
                LOG.warn("Possibly lost: {}. The broker has forgotten it, and no record of its commit was found", getCommittable());
            }
            signalOutcome(cause);
        }

        private void signalOutcome(Throwable cause) {
            if (isCommitted) {
                request.signalAlreadyCommitted();
            } else {
                request.signalFailedWithKnownReason(cause);
            }
        }

        @Override
        public T getCommittable() {
            return request.getCommittable();
        }

        @Override
        public int getNumberOfRetries() {
            return request.getNumberOfRetries();
        }

        @Override
        public void retryLater() {
            isCommitted = false;
            request.retryLater();
        }

        @Override
        public void updateAndRetryLater(T committable) {
            isCommitted = false;
            request.updateAndRetryLater(committable);
        }

        @Override
        public void signalAlreadyCommitted() {
            request.signalAlreadyCommitted();
        }

        @Override
        public String toString() {
            return request.toString();
        }
    }
}
