package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.cluster.Outline;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamNode;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the sources of one job use alone. */
public final class Claims {
    private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

    /** The agent sets it for a version that has not run yet. */
    private static final String ASKED = "waterwheel.claims";

    /** The agent sets it for a new job and for an edit. A move asks for claims too, and must not be refused for this job's own. */
    private static final String OF_NEW_VERSION = "waterwheel.new-version";

    /** For the answers of all servers together. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    public final List<Claim> all;

    private Claims(List<Claim> all) {
        this.all = List.copyOf(all);
    }

    /** Whether the agent wants to hear the claims before the job starts. */
    public static boolean areAsked(Configuration config) {
        return config.containsKey(ASKED);
    }

    /** Whether a job is refused if two of its sources have the same claim. */
    public static boolean mustDiffer(Configuration config) {
        return config.containsKey(OF_NEW_VERSION);
    }

    public void checkDiffer() throws ClaimedTwice {
        for (int later = 1; later < all.size(); later++) {
            for (Claim earlier : all.subList(0, later)) {
                if (earlier.overlaps(all.get(later))) {
                    throw new ClaimedTwice(earlier, all.get(later));
                }
            }
        }
    }

    /** Asks no server. A source whose connector cannot tell has no claim. */
    public static Claims of(StreamGraph graph) {
        List<Claim> all = new ArrayList<>();
        for (StreamNode node : Outline.nodesOf(graph)) {
            try {
                Connectors.askAboutParts(node, SourceConnector::findClaim).ifPresent(claim -> {
                    claim.operator = node.getOperatorName();
                    all.add(claim);
                });
            } catch (RuntimeException | LinkageError e) {
                LOG.warn("It is not known what {} uses alone: {}", node.getOperatorName(), e.getClass());
            }
        }
        return new Claims(all);
    }

    /** Asks the servers who they are, and waits only for a time. A server without an answer is known by its address. */
    public void identifyServers(ClassLoader classes) throws InterruptedIOException {
        Map<Object, List<Claim>> byLogin = all.stream()
                .filter(claim -> claim.identity == null)
                .collect(Collectors.groupingBy(claim -> claim.server.login()));
        List<Thread> asking = new ArrayList<>();
        for (List<Claim> same : byLogin.values()) {
            Thread thread = Cluster.daemon(() -> identify(same, classes), "waterwheel-claim");
            thread.setContextClassLoader(classes);
            thread.start();
            asking.add(thread);
        }
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        try {
            for (Thread thread : asking) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the servers of the job's sources were not identified");
        }
    }

    /** Logs only the class of a failure: a message can repeat a part of the login. */
    private static void identify(List<Claim> same, ClassLoader classes) {
        try {
            Claim.Identity identity = same.get(0).server.identify(classes);
            same.forEach(claim -> claim.identity = identity);
        } catch (Exception | LinkageError e) {
            LOG.info("The server of {} has not said who it is: {}", same.get(0).operator, e.getClass());
        }
    }

    boolean areIdentified() {
        return all.stream().allMatch(claim -> claim.identity != null);
    }

    /** Returns what the agent is told. */
    public List<Map<String, Object>> describe() {
        return all.stream().map(Claim::describe).collect(Collectors.toList());
    }
}
