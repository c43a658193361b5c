package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.NO_CLAIM;
import static dev.waterwheel.internals.FlinkMembers.REGISTER_RESTORED;
import static dev.waterwheel.internals.FlinkMembers.SPARED_UP_TO;
import static dev.waterwheel.internals.FlinkMembers.UNCLAIMED;

import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.state.SharedStateRegistry;
import org.apache.flink.runtime.state.SharedStateRegistryImpl;
import org.slf4j.LoggerFactory;

/** Has a job build on the files of the checkpoint that it starts from. Flink neither uploads them again nor ever deletes them. */
final class Borrowing {

    private Borrowing() {}

    /** Takes the snapshot that a job starts from, before Flink stores it. After an exception the job must not start. */
    static void borrow(CompletedCheckpoint origin, SharedStateRegistry registry, OwnFiles files) {
        boolean canBorrow = origin.getProperties().isUnclaimed()
                && registry instanceof SharedStateRegistryImpl
                && files.canBorrow(
                        OwnFiles.keyedStateOf(origin.getOperatorStates().values()));
        if (!canBorrow) {
            return;
        }
        Object noClaim = NO_CLAIM.get(REGISTER_RESTORED.parameterTypes(origin)[1]);
        UNCLAIMED.set(origin.getProperties(), false);
        REGISTER_RESTORED.call(origin, registry, noClaim);
        if (SPARED_UP_TO.<Long>get(registry) < origin.getCheckpointID()) {
            ((SharedStateRegistryImpl) registry).close();
            throw new IllegalStateException(
                    "This build of Flink would delete borrowed files. Set spec.switch to savepoint");
        }
        LoggerFactory.getLogger(Borrowing.class).info("The job builds on the files of {}", origin.getExternalPointer());
    }
}
