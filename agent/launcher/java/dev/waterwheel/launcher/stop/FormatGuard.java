package dev.waterwheel.launcher.stop;

import dev.waterwheel.launcher.State;
import dev.waterwheel.launcher.state.DamagedSnapshot;
import dev.waterwheel.launcher.state.StateOptions;
import java.io.FileNotFoundException;
import java.io.IOException;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.jobgraph.SavepointRestoreSettings;
import org.slf4j.LoggerFactory;

/** Keeps a job from starting with a part of its state. Flink reports no error for the timers that it cannot read. */
public final class FormatGuard {
    private FormatGuard() {}

    /** Throws {@link OtherFormat}. It leaves a snapshot that cannot be read to Flink, whose error has the right advice. */
    public static void admit(StateOptions reader, Configuration config, ClassLoader classes) throws IOException {
        SavepointRestoreSettings start = SavepointRestoreSettings.fromConfiguration(config);
        if (!start.restoreSavepoint()) {
            return;
        }
        String obstacle = "";
        try {
            obstacle = State.formatOf(start.getRestorePath(), classes).obstacleTo(reader);
        } catch (IOException | RuntimeException e) {
            boolean failsInFlinkToo = e instanceof FileNotFoundException || e instanceof DamagedSnapshot;
            if (reader.heapTimers && !failsInFlinkToo) {
                throw e;
            }
            LoggerFactory.getLogger(FormatGuard.class).warn("The format of the snapshot is not known", e);
        }
        if (!obstacle.isEmpty()) {
            throw new OtherFormat(obstacle);
        }
    }
}
