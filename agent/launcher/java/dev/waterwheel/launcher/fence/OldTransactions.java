package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.ProgramFit;
import dev.waterwheel.launcher.connectors.Transactions;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aborts the transactions that earlier terms left open, since they hold back all later rows from consumers. Flink's sink
 * aborts only those with the prefix in its snapshot, and only when it starts. It misses a term that completed no checkpoint, and
 * one that still ran then.
 */
final class OldTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(OldTransactions.class);
    private static final Map<String, OldTransactions> EXPECTED = new ConcurrentHashMap<>();
    private static final Pattern WRITER = Pattern.compile(".*/(?:t([0-9]{1,9})/r[0-9]+/checkpoints|savepoints/t([0-9]{1,9})-r[0-9]+-[^/]+)/.*");
    private static final List<Integer> PAUSES_S = List.of(0, 5, 10, 15, 30, 60, 180);

    private final List<Transactions> sinks;
    private final URL[] classPath;

    private OldTransactions(List<Transactions> sinks, URL[] classPath) {
        this.sinks = sinks;
        this.classPath = classPath;
    }

    /** Keeps how a job's sinks reach their systems. The program's own class loader may be closed when that is needed. */
    static void expect(FenceSetup setup, List<Transactions> sinks, ClassLoader classes) {
        if (setup.fits() && setup.term() > 1 && !sinks.isEmpty()) {
            EXPECTED.put(setup.directory, new OldTransactions(sinks, ProgramFit.classPathOf(classes).toArray(URL[]::new)));
        }
    }

    /** Begins at the job's first checkpoint: until then the job may still go back to another snapshot, and need them. */
    static void end(FenceSetup setup, CompletedCheckpoint origin) {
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
                for (Transactions sink : sinks) {
                    try {
                        sink.abortLater(spared, classes);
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
}
