package dev.waterwheel.launcher.fence;

import dev.waterwheel.launcher.files.Layout;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.streaming.api.graph.StreamGraph;
import org.apache.flink.streaming.api.graph.StreamGraphHasherV2;
import org.slf4j.LoggerFactory;

/** The job that was checked last, as far as a switch to it needs to know it. */
public final class NextJob {
    /** Null: no check has built a job that this class can read. */
    public static volatile NextJob checked;

    public final Layout layout;
    public final FenceSetup setup;

    private NextJob(Layout layout, FenceSetup setup) {
        this.layout = layout;
        this.setup = setup;
    }

    /** Never fails: a check must not depend on it. */
    public static void noteChecked(
            StreamGraph graph, Configuration config, String directory, Map<String, String> savedIds) {
        checked = null;
        try {
            Map<Integer, byte[]> ids = new StreamGraphHasherV2().traverseStreamGraphAndGenerateHashes(graph);
            checked = new NextJob(
                    Layout.of(graph, ids, config).withStateUnder(savedIds),
                    FenceSetup.ofChecked(graph, config, directory));
        } catch (IOException | RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(NextJob.class).warn("The state of this job is not fetched ahead", e);
        }
    }

    public static void noteRescale(Layout layout, Fence running) {
        checked = running == null ? null : new NextJob(layout, running.setup);
    }
}
