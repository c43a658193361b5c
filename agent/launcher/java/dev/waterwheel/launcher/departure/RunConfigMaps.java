package dev.waterwheel.launcher.departure;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.kubernetes.configuration.KubernetesConfigOptions;
import org.apache.flink.kubernetes.kubeclient.FlinkKubeClient;
import org.apache.flink.kubernetes.kubeclient.FlinkKubeClientFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a leaving JobManager reads and writes in Kubernetes, with the rights that it has for high availability. */
final class RunConfigMaps {
    private static final Logger LOG = LoggerFactory.getLogger(RunConfigMaps.class);
    private static final String ORDER_ANNOTATION = "waterwheel.dev/departure";
    private static final String LEASE_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";
    private static final Duration RELEASE_WITHIN = Duration.ofSeconds(2);

    private final Configuration config;
    private final String run;
    private FlinkKubeClient client;
    private Departure.Order lastOrder = Departure.Order.AWAITED;

    RunConfigMaps(Configuration config) {
        this.config = config;
        run = config.get(KubernetesConfigOptions.CLUSTER_ID);
    }

    private FlinkKubeClient client() {
        if (client == null) {
            client = FlinkKubeClientFactory.getInstance().fromConfiguration(config, "waterwheel");
        }
        return client;
    }

    /** The agent's order. A run without its ConfigMap is ended. */
    Departure.Order order() {
        try {
            lastOrder = client().getConfigMap(run)
                    .map(anchor -> Departure.Order.of(anchor.getAnnotations().get(ORDER_ANNOTATION)))
                    .orElse(Departure.Order.ENDED);
        } catch (RuntimeException e) {
            LOG.warn("Cannot read ConfigMap {}: {}", run, e.toString());
        }
        return lastOrder;
    }

    /** Lets the next JobManager lead at once. Flink's own shutdown takes the lease again after it has released it. */
    void releaseLease() {
        try {
            client().checkAndUpdateConfigMap(run + "-cluster-config-map", leader -> {
                        leader.getAnnotations()
                                .computeIfPresent(
                                        LEASE_ANNOTATION,
                                        (key, lease) -> lease.replaceFirst(
                                                "\"holderIdentity\"\\s*:\\s*\"[^\"]*\"", "\"holderIdentity\":\"\""));
                        return Optional.of(leader);
                    })
                    .get(RELEASE_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
        } catch (Exception e) {
            LOG.warn("The lease is left to expire: {}", e.toString());
        }
    }
}
