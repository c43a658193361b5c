package dev.waterwheel.launcher;

import dev.waterwheel.launcher.state.DamagedSnapshot;
import dev.waterwheel.launcher.state.Format;
import dev.waterwheel.launcher.state.Metadata;
import dev.waterwheel.launcher.storage.Snapshots;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the metadata of a snapshot. */
public final class State {
    private static final Logger LOG = LoggerFactory.getLogger(State.class);
    private static final int TRIES = 3;

    private static volatile Map.Entry<String, Map<String, Integer>> lastRead = Map.entry("", Map.of());
    private static volatile Map.Entry<String, Format> lastFormat;

    private State() {}

    /** Empty if the snapshot can be read. */
    static String whyUnreadable(String snapshot, ClassLoader classes) {
        try {
            read(snapshot, classes);
            return "";
        } catch (IOException | RuntimeException e) {
            return String.valueOf(e);
        }
    }

    /**
     * Reads a snapshot. Flink deletes old checkpoints of a job that runs: then the newest beside it counts. The runner of SQL
     * calls this method by its name.
     */
    public static CheckpointMetadata read(String snapshot, ClassLoader classes) throws IOException {
        String path = snapshot;
        for (int tries = 1; ; tries++) {
            try {
                return readExactly(path, classes);
            } catch (FileNotFoundException e) {
                String newest = newestBeside(new Path(snapshot));
                if (newest == null || tries == TRIES) {
                    throw e;
                }
                path = newest;
            }
        }
    }

    public static CheckpointMetadata readExactly(String snapshot, ClassLoader classes) throws IOException {
        try {
            CheckpointMetadata metadata = Metadata.read(snapshot, classes);
            lastRead = Map.entry(snapshot, maxParallelismsIn(metadata));
            lastFormat = Map.entry(snapshot, new Format(snapshot, metadata));
            return metadata;
        } catch (DamagedSnapshot e) {
            long before = soundBefore(new Path(snapshot), classes);
            throw before < 0 ? e : e.after(before);
        }
    }

    /** The number of the newest checkpoint before one that is complete, not void and not damaged; -1 if there is none. */
    private static long soundBefore(Path damaged, ClassLoader classes) throws IOException {
        Path earlier = damaged;
        while (true) {
            earlier = Snapshots.checkpointBefore(earlier);
            if (earlier == null) {
                return -1;
            }
            try {
                Metadata.read(earlier.toString(), classes);
                return Snapshots.number(earlier);
            } catch (DamagedSnapshot e) {
                LOG.warn("An earlier checkpoint is damaged too", e);
            }
        }
    }

    /** By the ids of operators. A start has mostly read its snapshot just before, and the job is down meanwhile. */
    public static Map<String, Integer> maxParallelisms(String snapshot, ClassLoader classes) throws IOException {
        Map.Entry<String, Map<String, Integer>> last = lastRead;
        return last.getKey().equals(snapshot) ? last.getValue() : maxParallelismsIn(readExactly(snapshot, classes));
    }

    /** As {@link #maxParallelisms}, it mostly needs no read. */
    public static Format formatOf(String snapshot, ClassLoader classes) throws IOException {
        Map.Entry<String, Format> last = lastFormat;
        boolean isRead = last != null && last.getKey().equals(snapshot);
        return isRead ? last.getValue() : new Format(snapshot, read(snapshot, classes));
    }

    private static Map<String, Integer> maxParallelismsIn(CheckpointMetadata metadata) {
        Map<String, Integer> all = new HashMap<>();
        metadata.getOperatorStates()
                .forEach(state -> all.put(state.getOperatorID().toHexString(), state.getMaxParallelism()));
        return all;
    }

    private static String newestBeside(Path checkpoint) throws IOException {
        Path newest = Snapshots.number(checkpoint) < 0 ? null : Snapshots.newestCheckpoint(checkpoint.getParent());
        return newest == null ? null : newest.toString();
    }
}
