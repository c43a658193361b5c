package dev.waterwheel.launcher;

import dev.waterwheel.internals.Feature;
import dev.waterwheel.internals.Fit;
import dev.waterwheel.launcher.connectors.kafka.KafkaSaslProvider;
import dev.waterwheel.launcher.session.FencedSession;
import org.apache.flink.runtime.entrypoint.StandaloneSessionClusterEntrypoint;
import org.slf4j.LoggerFactory;

/** Starts a JobManager with the fence, or Flink's own if the fence does not fit this build of Flink. */
public final class JobManager {
    /** Why no job of this JobManager has a fence, as a flink.Limit; null: they have one. */
    public static volatile String unfenced;

    private JobManager() {}

    public static void main(String[] args) {
        KafkaSaslProvider.install();
        if ("off".equals(System.getProperty("waterwheel.fence"))) {
            unfenced = "SwitchedOff";
        } else {
            try {
                Fit.require(Feature.FENCE);
            } catch (RuntimeException | LinkageError e) {
                LoggerFactory.getLogger(JobManager.class).warn("The fence does not fit this build of Flink. Jobs run without it", e);
                unfenced = "FlinkBuild";
            }
        }
        if (unfenced == null) {
            FencedSession.start(args);
        } else {
            StandaloneSessionClusterEntrypoint.main(args);
        }
    }
}
