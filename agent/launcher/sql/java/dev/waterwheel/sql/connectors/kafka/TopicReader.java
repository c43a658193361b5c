package dev.waterwheel.sql.connectors.kafka;

import static dev.waterwheel.internals.KafkaMembers.RECORD_OFFSET;
import static dev.waterwheel.internals.KafkaMembers.RECORD_PARTITION;
import static dev.waterwheel.internals.KafkaMembers.RECORD_TOPIC;

import dev.waterwheel.sql.connectors.ReplayingReader;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.metrics.MetricGroup;

/** Keeps the accounts of one task's partitions, and releases event time when all are closed. */
final class TopicReader extends ReplayingReader<SourceSplit> {
    private static final Duration LOOKS_EVERY = Duration.ofMillis(500);

    /** A task without a partition holds event time so long, since it may still get one. Nothing waits for an idle task. */
    private static final Duration AWAITS_SPLITS = Duration.ofSeconds(10);

    /** So many offsets before the end are likely to be marks of transactions. */
    private static final int FEW = 16;

    private final Map<String, long[]> ranges;
    private final Map<String, Account> accounts;
    private final TopicProbe probe;

    /** The accounts as they were at the last look. */
    private Map<String, Account> earlier = Map.of();

    private Future<TopicProbe.Answer> answer;
    private CompletableFuture<Void> nextLook = CompletableFuture.completedFuture(null);
    private boolean hasWaited;
    private long startedAt;

    /** It has released event time once, so Flink can have marked it as idle. */
    private boolean mayBeIdle;

    private Function<Object, String> topicOf;
    private Function<Object, Integer> partitionOf;
    private Function<Object, Long> offsetOf;

    /** Of the record that is being read; null: its partition is newer than the replay. */
    private Account current;

    TopicReader(ReplayedTopics topics, SourceReaderContext context) throws Exception {
        super(topics.source.createReader(context));
        ranges = topics.ranges;
        accounts = topics.accounts;
        probe = new TopicProbe(topics.source);
        MetricGroup metrics = context.metricGroup();
        metrics.gauge(PARTS, ranges::size);
        metrics.gauge(PARTS_DONE, () -> holds() ? 0 : sum(account -> account.isClosed() ? 1 : 0));
        metrics.gauge(READ, () -> sum(account -> account.read));
        metrics.gauge(SKIPPED, () -> sum(account -> account.skipped));
    }

    private long sum(ToLongFunction<Account> figure) {
        return accounts.values().stream().mapToLong(figure).sum();
    }

    @Override
    public void start() {
        startedAt = System.nanoTime();
        hold();
        super.start();
    }

    @Override
    public void addSplits(List<SourceSplit> splits) {
        for (SourceSplit split : splits) {
            long[] range = ranges.get(split.splitId());
            if (range != null) {
                hold();
                accounts.putIfAbsent(split.splitId(), new Account(range[0], range[1]));
            }
        }
        super.addSplits(splits);
        nextLook.complete(null);
    }

    void count(Object record) {
        if (offsetOf == null) {
            topicOf = RECORD_TOPIC.getterIn(record.getClass());
            partitionOf = RECORD_PARTITION.getterIn(record.getClass());
            offsetOf = RECORD_OFFSET.getterIn(record.getClass());
        }
        current = accounts.get(topicOf.apply(record) + "-" + partitionOf.apply(record));
        if (current != null) {
            current.count(offsetOf.apply(record));
        }
    }

    void noteWatermark(long watermark) {
        if (current != null) {
            current.watermark = Math.max(current.watermark, watermark);
        }
    }

    @Override
    public InputStatus pollNext(ReaderOutput<Object> output) throws Exception {
        if (nextLook.isDone()) {
            nextLook = new CompletableFuture<>();
            if (holds()) {
                nextLook.completeOnTimeout(null, LOOKS_EVERY.toMillis(), TimeUnit.MILLISECONDS);
                look(output);
            }
        }
        InputStatus status = reader.pollNext(output);
        hasWaited |= status == InputStatus.NOTHING_AVAILABLE;
        return status;
    }

    /** A quiet topic must not keep the reader from looking. */
    @Override
    public CompletableFuture<Void> isAvailable() {
        boolean hasEnded = !holds() && !accounts.isEmpty();
        return hasEnded
                ? reader.isAvailable()
                : CompletableFuture.anyOf(reader.isAvailable(), nextLook).thenRun(() -> {});
    }

    private void look(ReaderOutput<Object> output) throws ExecutionException, InterruptedException {
        if (mayBeIdle) {
            output.markActive();
        }
        boolean awaitsSplits = accounts.isEmpty() && System.nanoTime() - startedAt < AWAITS_SPLITS.toNanos();
        if (awaitsSplits || answer != null && !answer.isDone()) {
            return;
        }
        if (answer != null) {
            take(answer.get());
            answer = null;
        }
        if (!accounts.values().stream().allMatch(Account::isClosed)) {
            ask();
            return;
        }
        probe.close();
        release();
        accounts.keySet().forEach(output::createOutputForSplit); // event time waits only for the splits that it knows
        accounts.forEach((id, account) -> {
            if (account.watermark > Long.MIN_VALUE) {
                output.createOutputForSplit(id).emitWatermark(new Watermark(account.watermark));
            }
        });
        if (mayBeIdle) {
            output.markIdle(); // from now on its splits decide that
        }
        mayBeIdle = true;
    }

    private void take(TopicProbe.Answer told) {
        told.first.forEach((id, first) -> accounts.get(id).settle(earlier.get(id), first));
        for (String id : told.exhausted) {
            Account account = accounts.get(id);
            if (account.next == earlier.get(id).next) {
                account.passTo(account.end);
            }
        }
    }

    private void ask() {
        Set<String> doubted = new HashSet<>();
        Map<String, Account> stalled = new HashMap<>();
        Map<String, Account> now = new HashMap<>();
        accounts.forEach((id, account) -> now.put(id, account.copy()));
        now.forEach((id, account) -> {
            boolean stands =
                    account.next < account.end && earlier.containsKey(id) && earlier.get(id).next == account.next;
            if (stands && (hasWaited || account.end - account.next <= FEW)) {
                stalled.put(id, account);
            }
            if (account.doubted > 0) {
                doubted.add(id);
            }
        });
        earlier = now;
        hasWaited = false;
        answer = doubted.isEmpty() && stalled.isEmpty() ? null : probe.ask(doubted, stalled);
    }

    @Override
    public void close() throws Exception {
        probe.close();
        super.close();
    }
}
