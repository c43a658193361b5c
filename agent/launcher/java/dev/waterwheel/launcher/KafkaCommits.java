package dev.waterwheel.launcher;

import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_EPOCH;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_ID;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTABLE_PRODUCER;
import static dev.waterwheel.internals.ConnectorMembers.COMMITTER_SETTINGS;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBED_TRANSACTIONS;
import static dev.waterwheel.internals.KafkaMembers.DESCRIBE_TRANSACTIONS;
import static dev.waterwheel.internals.KafkaMembers.PRODUCER_EPOCH;
import static dev.waterwheel.internals.KafkaMembers.PRODUCER_ID;
import static dev.waterwheel.internals.KafkaMembers.TRANSACTION_STATE;

import dev.waterwheel.internals.Classes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.connector.sink2.Committer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Flink's metric failedCommittables count only transactions that may be lost. It commits and aborts nothing itself.
 *
 * <p>After a restore the connector commits the snapshot's transactions again. With transaction.version 2 a commit raises the
 * producer's epoch, as a timeout does, so both end as "producer fenced". Only the broker knows which it was.
 */
final class KafkaCommits<T> implements Committer<T> {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaCommits.class);
    private static final String FENCED = ".common.errors.ProducerFencedException";
    private static final int TIMEOUT_SECONDS = 30;

    private final Committer<T> committer;

    KafkaCommits(Committer<T> committer) {
        this.committer = committer;
    }

    @Override
    public void commit(Collection<CommitRequest<T>> requests) throws IOException, InterruptedException {
        List<CommitRequest<T>> wrapped = new ArrayList<>();
        for (CommitRequest<T> request : requests) {
            wrapped.add(new Request(request));
        }
        committer.commit(wrapped);
    }

    @Override
    public void close() throws Exception {
        committer.close();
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

        Request(CommitRequest<T> request) {
            this.request = request;
        }

        @Override
        public void signalFailedWithKnownReason(Throwable cause) {
            if (cause.getClass().getName().endsWith(FENCED) && wasCommitted(getCommittable(), cause.getClass())) {
                request.signalAlreadyCommitted();
            } else {
                request.signalFailedWithKnownReason(cause);
            }
        }

        /** Fails the task as Flink does, but counts nothing: the transaction stays in the checkpoint and is committed again. */
        @Override
        public void signalFailedWithUnknownReason(Throwable cause) {
            throw new IllegalStateException("Failed to commit " + getCommittable(), cause);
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
            request.retryLater();
        }

        @Override
        public void updateAndRetryLater(T committable) {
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
