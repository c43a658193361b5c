package dev.waterwheel.launcher.connectors.cdc;

import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.SourceConnector;

/** The answers that hold for each source of Flink CDC, also for those of databases that have no connector here. */
public abstract class ChangeCapture implements SourceConnector {
    /** These programs run a pipeline from a file in YAML. */
    @Override
    public boolean needsFilledFiles(String entryClass) {
        return entryClass.startsWith("org.apache.flink.cdc.cli.");
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.flink.cdc.connectors.");
    }
}
