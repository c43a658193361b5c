package dev.waterwheel.launcher;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.cluster.Cluster;
import dev.waterwheel.launcher.connectors.Connector;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.program.InheritedEnvironment;
import dev.waterwheel.launcher.session.FencedSession;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;
import org.slf4j.LoggerFactory;

/** Starts a JobManager with the fence, or Flink's own if the fence does not fit this build of Flink. */
public final class JobManager {
    private JobManager() {}

    public static void main(String[] args) {
        InheritedEnvironment.install();
        Connectors.ALL.forEach(Connector::prepareProcess);
        if ("off".equals(System.getProperty("waterwheel.fence"))) {
            Cluster.unfenced = "SwitchedOff";
        } else {
            try {
                Fit.require(Feature.FENCE);
            } catch (RuntimeException | LinkageError e) {
                LoggerFactory.getLogger(JobManager.class).warn("The fence does not fit this build of Flink. Jobs run without it", e);
                Cluster.unfenced = "FlinkBuild";
            }
        }
        if (Cluster.unfenced == null) {
            FencedSession.start(args);
        } else {
            StandaloneSessionClusterEntrypoint.main(args);
        }
    }
}
