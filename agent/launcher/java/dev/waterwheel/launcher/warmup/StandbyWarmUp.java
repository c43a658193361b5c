package dev.waterwheel.launcher.warmup;

import dev.waterwheel.internals.Classes;
import dev.waterwheel.launcher.cluster.Cluster;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.HighAvailabilityOptions;
import org.apache.flink.configuration.JobManagerOptions;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.highavailability.AbstractHaServices;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.util.LeaderRetrievalUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares a JobManager that does not lead for a takeover, most of which is the first use of code. It writes nothing. */
public final class StandbyWarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyWarmUp.class);

    /** By then the first election is over. */
    private static final Duration DELAY = Duration.ofSeconds(10);

    private static final Duration LEADER_WITHIN = Duration.ofMinutes(5);

    private static final Pattern USED_BY_LEADER = Pattern.compile("org/apache/flink/(streaming/api/graph|runtime/("
            + "(application|blocklist|checkpoint|deployment|dispatcher|executiongraph|heartbeat|jobgraph|jobmaster|resourcemanager)(/\\w+)*"
            + "|scheduler(/adaptive(/\\w+)*|/adapter|/exceptionhistory|/metrics|/strategy)?"
            + "|operators/coordination|source/coordinator|shuffle|slots|state/filesystem))/[\\w$]+\\.class");

    private StandbyWarmUp() {}

    public static void start(Configuration config, HighAvailabilityServices services) {
        if (services instanceof AbstractHaServices) {
            Cluster.daemon(() -> warmUpUnlessLeading(config, services), "waterwheel-standby-warm-up")
                    .start();
        }
    }

    private static void warmUpUnlessLeading(Configuration config, HighAvailabilityServices services) {
        try {
            Thread.sleep(DELAY.toMillis());
            String leader = LeaderRetrievalUtils.retrieveLeaderInformation(
                            services.getResourceManagerLeaderRetriever(), LEADER_WITHIN)
                    .getLeaderAddress();
            if (InetAddress.getByName(new URI(leader).getHost())
                    .equals(InetAddress.getByName(config.get(JobManagerOptions.ADDRESS)))) {
                return;
            }
            int linked = linkLeaderClasses();
            Path storage = new Path(config.get(HighAvailabilityOptions.HA_STORAGE_PATH));
            storage.getFileSystem().listStatus(storage);
            LOG.info("Another JobManager leads. Loaded {} classes for a takeover", linked);
        } catch (Exception | LinkageError e) {
            LOG.info("This JobManager is not warmed up for a takeover: {}", e.toString());
        }
    }

    /** Loads and verifies the classes, and initializes none. Returns how many. */
    static int linkLeaderClasses() throws IOException, URISyntaxException {
        Class<?> ofFlink = AbstractHaServices.class;
        List<String> files;
        try (JarFile jar = new JarFile(new File(
                ofFlink.getProtectionDomain().getCodeSource().getLocation().toURI()))) {
            files = jar.stream()
                    .map(JarEntry::getName)
                    .filter(USED_BY_LEADER.asMatchPredicate())
                    .collect(Collectors.toList());
        }
        int linked = 0;
        for (String file : files) {
            try {
                Classes.link(file.substring(0, file.lastIndexOf('.')).replace('/', '.'), ofFlink.getClassLoader());
                linked++;
            } catch (ClassNotFoundException | LinkageError e) {
                LOG.debug("{} cannot be loaded", file, e);
            }
        }
        return linked;
    }
}
