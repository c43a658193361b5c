package dev.waterwheel.launcher.connectors.cdc;

import dev.waterwheel.internals.Misfit;
import dev.waterwheel.launcher.connectors.Connectors;
import dev.waterwheel.launcher.connectors.NamedInputs;
import dev.waterwheel.launcher.connectors.SourceConnector;
import dev.waterwheel.launcher.patch.Patches;
import java.util.Optional;

/** The answers that hold for each source of Flink CDC, also for those of databases that have no connector here. */
public abstract class ChangeCapture implements SourceConnector {
    /** These programs run a pipeline from a file in YAML. */
    @Override
    public boolean needsFilledFiles(String entryClass) {
        return entryClass.startsWith("org.apache.flink.cdc.cli.");
    }

    @Override
    public Optional<NamedInputs> listInputs(Object source) {
        try {
            return rewinds(source) ? CapturedTables.listIn(source) : Optional.empty();
        } catch (Misfit | LinkageError e) {
            return Optional.empty();
        }
    }

    /** Takes a part that reads a database, a class of its position, and that position's hooks. A relocated part has its own copy of that class. */
    protected static boolean isCorrected(Object part, String position, Class<?> hooks) {
        return Connectors.isOf(part, "org.apache.flink.cdc.") && Patches.isInForce(part, position, hooks);
    }

    @Override
    public boolean rewinds(Object source) {
        return Connectors.isOf(source, "org.apache.flink.cdc.connectors.");
    }
}
