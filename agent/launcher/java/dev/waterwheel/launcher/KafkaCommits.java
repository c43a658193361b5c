package dev.waterwheel.launcher;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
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
            Object transaction = describe(get(committable, "getTransactionalId"), fenced);
            String state = ((Enum<?>) get(transaction, "state")).name();
            boolean committed = (state.equals("COMPLETE_COMMIT") || state.equals("PREPARE_COMMIT"))
                    && get(transaction, "producerId").equals(get(committable, "getProducerId"))
                    && (int) get(transaction, "producerEpoch") == (short) get(committable, "getEpoch") + 1;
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
        Field config = committer.getClass().getDeclaredField("kafkaProducerConfig");
        config.setAccessible(true);
        Class<?> type = Class.forName(fenced.getName().replace(FENCED, ".clients.admin.Admin"), true, fenced.getClassLoader());
        Object admin = type.getMethod("create", Properties.class).invoke(null, config.get(committer));
        try {
            Object result = type.getMethod("describeTransactions", Collection.class).invoke(admin, List.of(id));
            return ((Map<?, ?>) ((Future<?>) get(result, "all")).get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).get(id);
        } finally {
            type.getMethod("close", Duration.class).invoke(admin, Duration.ZERO);
        }
    }

    private static Object get(Object target, String getter) throws ReflectiveOperationException {
        Method method = target.getClass().getMethod(getter);
        method.setAccessible(true); // the committable of older connectors is not public
        return method.invoke(target);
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
