package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Snapshots;
import dev.waterwheel.launcher.storage.Storage;
import dev.waterwheel.launcher.tool.Answer;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;

/**
 * Checks the files of some snapshots in the background. Takes the job's uid, an id, how many files it may open, and the snapshots.
 * The answer has the results so far, and the same id asks for the rest. See flink/testdata/scrub.json.
 */
public final class Scrub {
    /** As the name of a checkpoint, it means the newest one in that directory. */
    private static final String NEWEST = "chk-newest";

    private static final long PATIENCE_MILLIS = 2_000;
    private static final int MOST_TRIES = 5;
    private static final int MOST_EARLIER = 10;

    /** A job has one at a time, and several jobs can share a JobManager. */
    private static final Map<String, Scrub> BY_JOB = new ConcurrentHashMap<>();

    private final String id;
    private final int mostOpened;
    private final Thread worker;
    private final List<Map<String, Object>> results = new CopyOnWriteArrayList<>();
    private final Integrity listing = Integrity.byListing();
    private final Integrity opening = Integrity.byOpening();
    private final Set<Path> opened = new HashSet<>();
    private volatile boolean isReplaced;

    private Scrub(String id, int mostOpened, List<String> snapshots) {
        this.id = id;
        this.mostOpened = mostOpened;
        worker = Storage.newThread(() -> checkAll(snapshots), "waterwheel-scrub");
    }

    public static void main(String[] args) throws Exception {
        Answer.give(ask(Arrays.asList(args), PATIENCE_MILLIS));
    }

    /** With a patience of 0 it waits for all results. */
    public static Map<String, Object> ask(List<String> args, long patienceMillis) throws InterruptedException {
        Scrub scrub = BY_JOB.compute(args.get(0), (job, last) -> {
            if (last != null && last.id.equals(args.get(1))) {
                return last;
            }
            if (last != null) {
                last.isReplaced = true;
                last.worker.interrupt();
            }
            Scrub next = new Scrub(args.get(1), Integer.parseInt(args.get(2)), args.subList(3, args.size()));
            next.worker.start();
            return next;
        });
        scrub.worker.join(patienceMillis);
        boolean done = !scrub.worker.isAlive();
        if (done) {
            BY_JOB.remove(args.get(0), scrub);
        }
        return Map.of("done", done, "snapshots", List.copyOf(scrub.results));
    }

    private void checkAll(List<String> snapshots) {
        for (int i = 0; i < snapshots.size() && !isReplaced; i++) {
            try {
                Path asked = new Path(snapshots.get(i));
                Checked found = asked.getName().equals(NEWEST) ? checkNewest(asked.getParent()) : check(asked);
                Map<String, Object> told = found.told();
                if (found.isDamaged() && snapshots.size() == 1) {
                    told.put("before", wholeBefore(found.path));
                }
                results.add(told);
            } catch (IOException | RuntimeException | LinkageError e) {
                results.add(Map.of("error", String.valueOf(e)));
            }
        }
    }

    /** Flink can delete the files of an old checkpoint before its _metadata. So damage counts if it is found twice in one file. */
    private Checked checkNewest(Path directory) throws IOException {
        Set<Path> suspects = new HashSet<>();
        IOException lastError = new IOException("checkpoints are replaced faster than they can be checked");
        for (int tries = 0; tries < MOST_TRIES && !isReplaced; tries++) {
            Path newest = Snapshots.newestCheckpoint(directory);
            if (newest == null) {
                throw new FileNotFoundException(directory + " has no complete checkpoint");
            }
            try {
                Checked found = check(newest);
                if (!found.isDamaged() || found.result.damages.stream().anyMatch(one -> suspects.contains(one.file))) {
                    return found;
                }
                found.result.damages.forEach(one -> suspects.add(one.file));
            } catch (IOException e) {
                lastError = e;
            }
        }
        throw lastError;
    }

    /** The newest whole checkpoint of the same run before a damaged one; empty: none is known. */
    private String wholeBefore(Path damaged) {
        try {
            Path earlier = Snapshots.checkpointBefore(damaged);
            for (int i = 0; i < MOST_EARLIER && earlier != null; i++) {
                if (!check(earlier).isDamaged()) {
                    return earlier.toString();
                }
                earlier = Snapshots.checkpointBefore(earlier);
            }
        } catch (IOException e) {
            // A running job has deleted it. The damage is certain all the same.
        }
        return "";
    }

    private Checked check(Path snapshot) throws IOException {
        Checked found = new Checked(snapshot);
        CheckpointMetadata metadata;
        try {
            metadata = Metadata.read(snapshot.toString(), Scrub.class.getClassLoader());
        } catch (DamagedSnapshot e) {
            found.result = listing.check(snapshot.toString());
            return found;
        }
        Set<Path> files = new HashSet<>();
        Handles.forEachPath(metadata, files::add);
        found.shares =
                files.stream().anyMatch(file -> !file.getParent().getName().equals(snapshot.getName()));
        found.hasRawState = metadata.getOperatorStates().stream()
                .flatMap(operator -> operator.getStates().stream())
                .anyMatch(task -> task.getRawKeyedState().hasState());
        files.removeAll(opened);
        found.isOpened = opened.size() + files.size() <= mostOpened;
        if (found.isOpened) {
            opened.addAll(files);
        }
        // A list is quick, and a job that is down waits for the answer.
        found.result = listing.check(snapshot.toString(), metadata);
        if (found.isOpened && !found.isDamaged()) {
            found.result = opening.check(snapshot.toString(), metadata);
        }
        return found;
    }

    private static final class Checked {
        private final Path path;
        private Integrity.Result result;

        /** It needs files outside its own directory. */
        private boolean shares;

        private boolean hasRawState;
        private boolean isOpened;

        Checked(Path path) {
            this.path = path;
        }

        boolean isDamaged() {
            return !result.damages.isEmpty();
        }

        Map<String, Object> told() {
            return new HashMap<>(Map.of(
                    "path",
                    path.toString(),
                    "damage",
                    result.damage(),
                    "shares",
                    shares,
                    "raw",
                    hasRawState,
                    "opened",
                    isOpened));
        }
    }
}
