package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.CANCEL_REGISTRY;
import static dev.waterwheel.internals.FlinkMembers.COLUMN_FAMILY;
import static dev.waterwheel.internals.FlinkMembers.KEY_GROUP_BYTES;
import static dev.waterwheel.internals.FlinkMembers.RANGE_COMPACTION;
import static dev.waterwheel.internals.FlinkMembers.ROCKSDB;
import static dev.waterwheel.internals.FlinkMembers.ROCKSDB_GUARD;
import static dev.waterwheel.internals.FlinkMembers.ROCKSDB_STATES;

import dev.waterwheel.launcher.storage.Storage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.util.function.RunnableWithException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts Flink's compaction that drops the keys of other tasks, some time after a rescale. Flink would start it at once, and the
 * first checkpoint would have to upload what it writes while the job's output still waits.
 */
final class LateCompaction {
    static final String OPTION = "state.backend.rocksdb.incremental-restore-async-compact-after-rescale";

    private static final Logger LOG = LoggerFactory.getLogger(LateCompaction.class);
    private static final Duration AFTER = Duration.ofSeconds(20);

    private LateCompaction() {}

    /** Flink 1.20 has no such compaction. */
    static void start(Object backend, KeyGroupRange range) {
        if (!RANGE_COMPACTION.isExpected()) {
            return;
        }
        try {
            List<Object> columns = ((Map<?, ?>) ROCKSDB_STATES.get(backend))
                    .values().stream().map(state -> COLUMN_FAMILY.get(state)).collect(Collectors.toList());
            // With its guard and registry, the compaction ends before the backend closes, and does not begin
            // afterwards.
            RunnableWithException compaction = RANGE_COMPACTION.call(
                    RANGE_COMPACTION.ownerIn(backend.getClass().getClassLoader()),
                    ROCKSDB.get(backend),
                    columns,
                    KEY_GROUP_BYTES.get(backend),
                    range,
                    ROCKSDB_GUARD.get(backend),
                    CANCEL_REGISTRY.get(backend));
            Storage.newThread(() -> runLater(compaction), "waterwheel-compaction")
                    .start();
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("The keys of other tasks stay until RocksDB compacts their files", e);
        }
    }

    private static void runLater(RunnableWithException compaction) {
        try {
            Thread.sleep(AFTER.toMillis());
            compaction.run();
        } catch (Exception e) {
            LOG.info("The keys of other tasks stay until RocksDB compacts their files: {}", e.toString());
        }
    }
}
