package dev.waterwheel.launcher.connectors.kafka;

import static dev.waterwheel.internals.ConnectorMembers.PRODUCER_SETTINGS;
import static dev.waterwheel.internals.ConnectorMembers.TRANSACTION_NAMING;
import static dev.waterwheel.internals.ConnectorMembers.TRANSACTION_PREFIX;
import static dev.waterwheel.internals.KafkaMembers.ALL_FENCED;
import static dev.waterwheel.internals.KafkaMembers.CLOSE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.CREATE_ADMIN;
import static dev.waterwheel.internals.KafkaMembers.FENCE_PRODUCERS;
import static dev.waterwheel.internals.KafkaMembers.FILTER_STATES;
import static dev.waterwheel.internals.KafkaMembers.LISTED_TRANSACTIONS;
import static dev.waterwheel.internals.KafkaMembers.LIST_TRANSACTIONS;
import static dev.waterwheel.internals.KafkaMembers.NEW_LIST_OPTIONS;
import static dev.waterwheel.internals.KafkaMembers.ONGOING;
import static dev.waterwheel.internals.KafkaMembers.TRANSACTIONAL_ID;

import dev.waterwheel.internals.DeclaredMethod;
import dev.waterwheel.launcher.connectors.Transactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** The transactions of a Kafka sink. It reaches them with the sink's own login and client library. */
final class KafkaTransactions implements Transactions {
    private static final Pattern ID = Pattern.compile("(.*)-[0-9]+-([0-9]{1,18})");
    private static final int TIMEOUT_S = 30;

    private final String prefix;
    private final Properties client;
    private final boolean arePooled;

    private KafkaTransactions(Object sink) {
        prefix = TRANSACTION_PREFIX.ofAny(sink);
        client = PRODUCER_SETTINGS.ofAny(sink);
        arePooled = String.valueOf(TRANSACTION_NAMING.<Object>ofAny(sink)).equals("POOLING");
    }

    static Optional<Transactions> findIn(Object sink) {
        boolean hasThem =
                TRANSACTION_PREFIX.ofAny(sink) instanceof String && PRODUCER_SETTINGS.ofAny(sink) instanceof Properties;
        return hasThem ? Optional.of(new KafkaTransactions(sink)) : Optional.empty();
    }

    @Override
    public String prefix() {
        return prefix;
    }

    @Override
    public boolean arePooled() {
        return arePooled;
    }

    /**
     * A number behind a letter, as in clicks-v1, is more likely a version. With POOLING, Flink aborts each transaction whose id
     * begins with the prefix: that of term 1 must not begin that of term 12.
     */
    @Override
    public List<String> limitsIn(int term) {
        String withTerm = "(.*[^0-9A-Za-z])?(t|term)?" + term + (arePooled ? "[^0-9].*" : "([^0-9].*)?");
        return prefix.matches(withTerm) ? List.of() : List.of("KafkaPrefix");
    }

    @Override
    public void abortLater(Map<String, Long> spared, ClassLoader classes) throws Exception {
        Object admin = CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), client);
        try {
            Object ongoing = ONGOING.get(ONGOING.ownerIn(classes));
            Object options = NEW_LIST_OPTIONS.call(NEW_LIST_OPTIONS.ownerIn(classes));
            Object listed = LIST_TRANSACTIONS.call(admin, FILTER_STATES.<Object>call(options, List.of(ongoing)));
            List<String> open = new ArrayList<>();
            for (Object transaction : (Collection<?>) await(LISTED_TRANSACTIONS, listed)) {
                Matcher id = ID.matcher(TRANSACTIONAL_ID.<String>call(transaction));
                if (id.matches() && Long.parseLong(id.group(2)) > spared.getOrDefault(id.group(1), Long.MAX_VALUE)) {
                    open.add(id.group());
                }
            }
            if (!open.isEmpty()) {
                LoggerFactory.getLogger(getClass()).info("Aborting open transactions of earlier terms: {}", open);
                await(ALL_FENCED, FENCE_PRODUCERS.call(admin, open));
            }
        } finally {
            CLOSE_ADMIN.call(admin, Duration.ZERO);
        }
    }

    private static Object await(DeclaredMethod future, Object result) throws Exception {
        return future.<Future<?>>call(result).get(TIMEOUT_S, TimeUnit.SECONDS);
    }
}
