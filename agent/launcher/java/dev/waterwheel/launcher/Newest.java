package dev.waterwheel.launcher;

import dev.waterwheel.launcher.storage.Address;
import dev.waterwheel.launcher.storage.Elsewhere;
import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.tool.Answer;
import java.io.IOException;
import java.util.Map;
import org.apache.flink.core.fs.Path;

/**
 * Answers with the newest snapshot that a dead run left: the savepoint of its stop, or its newest checkpoint. Arguments: the
 * directory of its job's checkpoints, and that of the stop, which may be empty.
 */
public final class Newest {
    private Newest() {}

    public static void main(String[] args) throws Exception {
        Answer.give(find(new Path(args[0]), args[1].isEmpty() ? null : new Path(args[1])));
    }

    /** A stop can fail after its savepoint is complete. A job without a fence then goes on, and commits later checkpoints. */
    public static Map<String, Object> find(Path checkpoints, Path stop) throws IOException {
        Path savepoint = stop == null ? null : Snapshots.savepoint(stop);
        Path checkpoint = Snapshots.newestCheckpoint(Elsewhere.listBoth(checkpoints, savepoint != null));
        boolean saved = savepoint != null && (checkpoint == null || Snapshots.savepointNumber(savepoint) >= Snapshots.number(checkpoint));
        Path found = saved ? savepoint : checkpoint;
        return Map.of("path", found == null ? "" : Address.of(found).toString(), "savepoint", saved);
    }
}
