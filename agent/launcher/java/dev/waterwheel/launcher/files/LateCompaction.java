package dev.waterwheel.launcher.files;

import dev.waterwheel.launcher.Fields;
import dev.waterwheel.launcher.Storage;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
        try {
            String utilities = backend.getClass().getPackageName() + ".RocksDBIncrementalCheckpointUtils";
            Method create = Stream.of(Class.forName(utilities).getMethods())
                    .filter(method -> method.getName().equals("createAsyncRangeCompactionTask"))
                    .findFirst()
                    .orElseThrow(NoSuchMethodException::new);
            List<Object> columns = ((Map<?, ?>) Fields.get(backend, "kvStateInformation"))
                    .values().stream()
                            .map(state -> Fields.get(state, "columnFamilyHandle"))
                            .collect(Collectors.toList());
            // With its guard and registry, the compaction ends before the backend closes, and does not begin
            // afterwards.
            RunnableWithException compaction = (RunnableWithException) create.invoke(
                    null,
                    Fields.get(backend, "db"),
                    columns,
                    Fields.get(backend, "keyGroupPrefixBytes"),
                    range,
                    Fields.get(backend, "rocksDBResourceGuard"),
                    Fields.get(backend, "cancelStreamRegistry"));
            Storage.newThread(() -> runLater(compaction), "waterwheel-compaction")
                    .start();
        } catch (ReflectiveOperationException | RuntimeException e) {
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
