package dev.waterwheel.launcher.files;

import dev.waterwheel.launcher.Fields;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.CheckpointProperties;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.state.SharedStateRegistry;
import org.apache.flink.runtime.state.SharedStateRegistryImpl;
import org.slf4j.LoggerFactory;

/** Has a job build on the files of the checkpoint that it starts from. Flink neither uploads them again nor ever deletes them. */
final class Borrowing {
    private static final String UNCLAIMED = "unclaimed";

    /** Flink deletes no file of a checkpoint up to this number. */
    private static final String SPARED_UP_TO = "highestNotClaimedCheckpointID";

    private Borrowing() {}

    static void checkFlink() throws ReflectiveOperationException {
        CheckpointProperties.class.getDeclaredField(UNCLAIMED);
        SharedStateRegistryImpl.class.getDeclaredField(SPARED_UP_TO);
        noClaim(register());
    }

    /** Takes the snapshot that a job starts from, before Flink stores it. After an exception the job must not start. */
    static void borrow(CompletedCheckpoint origin, SharedStateRegistry registry, OwnFiles files)
            throws ReflectiveOperationException {
        boolean canBorrow = origin.getProperties().isUnclaimed()
                && registry instanceof SharedStateRegistryImpl
                && files.canBorrow(
                        OwnFiles.keyedStateOf(origin.getOperatorStates().values()));
        if (!canBorrow) {
            return;
        }
        Method register = register();
        Fields.set(origin.getProperties(), UNCLAIMED, false);
        register.invoke(origin, registry, noClaim(register));
        if ((Long) Fields.get(registry, SPARED_UP_TO) < origin.getCheckpointID()) {
            registry.getClass().getMethod("close").invoke(registry);
            throw new IllegalStateException(
                    "This build of Flink would delete borrowed files. Set spec.switch to savepoint");
        }
        LoggerFactory.getLogger(Borrowing.class).info("The job builds on the files of {}", origin.getExternalPointer());
    }

    private static Method register() throws NoSuchMethodException {
        return Stream.of(CompletedCheckpoint.class.getMethods())
                .filter(method ->
                        method.getName().equals("registerSharedStatesAfterRestored") && method.getParameterCount() == 2)
                .findFirst()
                .orElseThrow(() -> new NoSuchMethodException("registerSharedStatesAfterRestored"));
    }

    /** The type of the mode differs between versions. */
    private static Object noClaim(Method register) throws ReflectiveOperationException {
        return register.getParameterTypes()[1].getField("NO_CLAIM").get(null);
    }
}
