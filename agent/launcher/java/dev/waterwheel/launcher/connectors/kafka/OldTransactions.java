package dev.waterwheel.launcher.connectors.kafka;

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
import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.fence.FenceSetup;
import dev.waterwheel.launcher.fence.TermFiles;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the Kafka transactions that earlier terms left open, since they hold back all later rows from consumers. Flink's sink
 * aborts only those with the prefix in its snapshot, and only when it starts. It misses a term that completed no checkpoint, and
 * one that still ran then.
 */
public final class OldTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(OldTransactions.class);
    private static final Map<String, OldTransactions> EXPECTED = new ConcurrentHashMap<>();
    private static final Pattern WRITER = Pattern.compile(".*/(?:t([0-9]{1,9})/r[0-9]+/checkpoints|savepoints/t([0-9]{1,9})-r[0-9]+-[^/]+)/.*");
    private static final Pattern ID = Pattern.compile("(.*)-[0-9]+-([0-9]{1,18})");
    private static final List<Integer> PAUSES_S = List.of(0, 5, 10, 15, 30, 60, 180);
    private static final int TIMEOUT_S = 30;

    private final List<Properties> clients;
    private final URL[] classPath;

    private OldTransactions(List<Properties> clients, URL[] classPath) {
        this.clients = clients;
        this.classPath = classPath;
    }

    /** Keeps how a job's sinks reach Kafka. The program's own class loader may be closed when that is needed. */
    public static void expect(FenceSetup setup, List<Properties> clients, ClassLoader classes) {
        if (setup.fits() && setup.term() > 1 && !clients.isEmpty()) {
            URL[] classPath = classes instanceof URLClassLoader ? ((URLClassLoader) classes).getURLs() : new URL[0];
            EXPECTED.put(setup.directory, new OldTransactions(clients, classPath));
        }
    }

    /** Begins at the job's first checkpoint: until then the job may still go back to another snapshot, and need them. */
    public static void end(FenceSetup setup, CompletedCheckpoint origin) {
        OldTransactions old = EXPECTED.remove(setup.directory);
        if (old != null) {
            Cluster.daemon(() -> old.run(setup, origin), "waterwheel-transactions").start();
        }
    }

    private void run(FenceSetup setup, CompletedCheckpoint origin) {
        try (URLClassLoader classes = new URLClassLoader(classPath, OldTransactions.class.getClassLoader())) {
            Thread.currentThread().setContextClassLoader(classes);
            Map<String, Long> spared = spared(setup, origin);
            for (int pause : spared.isEmpty() ? List.<Integer>of() : PAUSES_S) {
                TimeUnit.SECONDS.sleep(pause);
                for (Properties client : clients) {
                    try {
                        abort(classes, client, spared);
                    } catch (Exception | LinkageError e) {
                        LOG.warn("Open transactions with the prefixes {} were not aborted. They end with their timeout", spared.keySet(), e);
                    }
                }
            }
        } catch (IOException | InterruptedException e) {
            LOG.warn("Open transactions of earlier terms were not looked for", e);
        }
    }

    /** For each prefix of an earlier term, the highest number of a transaction that the job's snapshot may still commit. */
    private static Map<String, Long> spared(FenceSetup setup, CompletedCheckpoint origin) throws IOException {
        Matcher writer = WRITER.matcher(origin == null ? "" : origin.getExternalPointer());
        int wrote = writer.matches() ? Integer.parseInt(writer.group(writer.group(1) != null ? 1 : 2)) : 0;
        Map<String, Long> spared = new HashMap<>();
        for (String name : setup.files().names()) {
            int term = name.matches("t[0-9]{1,9}\\.sinks") ? Integer.parseInt(name.substring(1, name.indexOf('.'))) : 0;
            if (term == 0 || term < wrote || term >= setup.term()) {
                continue;
            }
            // Each Flink that can pool ids commits what it restores before it takes a checkpoint.
            long number = origin == null || setup.pooled || wrote > 0 && term > wrote ? -1 : origin.getCheckpointID();
            for (String prefix : Answer.JSON.readValue(TermFiles.read(new TermFiles(setup.job(), term).sinks()), String[].class)) {
                spared.merge(prefix, number, Math::max);
            }
        }
        setup.prefixes.forEach(spared::remove);
        return spared;
    }

    private static void abort(ClassLoader classes, Properties client, Map<String, Long> spared) throws Exception {
        Object admin = CREATE_ADMIN.call(CREATE_ADMIN.ownerIn(classes), client);
        try {
            Object ongoing = ONGOING.get(ONGOING.ownerIn(classes));
            Object options = FILTER_STATES.call(NEW_LIST_OPTIONS.call(NEW_LIST_OPTIONS.ownerIn(classes)), List.of(ongoing));
            List<String> open = new ArrayList<>();
            for (Object transaction : (Collection<?>) await(LISTED_TRANSACTIONS, LIST_TRANSACTIONS.call(admin, options))) {
                Matcher id = ID.matcher(TRANSACTIONAL_ID.<String>call(transaction));
                if (id.matches() && Long.parseLong(id.group(2)) > spared.getOrDefault(id.group(1), Long.MAX_VALUE)) {
                    open.add(id.group());
                }
            }
            if (!open.isEmpty()) {
                LOG.info("Aborting open transactions of earlier terms: {}", open);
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
