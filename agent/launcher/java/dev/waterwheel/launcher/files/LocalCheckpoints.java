package dev.waterwheel.launcher.files;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.flink.util.FileUtils;

/** The checkpoints that a TaskManager keeps for local recovery. Flink itself uses them only if a task keeps its key groups. */
final class LocalCheckpoints {
    /** Each has the directories aid_SLOT/jid_JOB/vtx_TASK. */
    private final Set<File> roots = ConcurrentHashMap.newKeySet();

    void noteAllocations(File[] directories) {
        Stream.of(directories).map(File::getParentFile).forEach(roots::add);
    }

    List<File> directoriesOfTasks() {
        List<File> tasks = new ArrayList<>();
        roots.stream()
                .flatMap(LocalCheckpoints::below)
                .flatMap(LocalCheckpoints::below)
                .flatMap(LocalCheckpoints::below)
                .forEach(tasks::add);
        return tasks;
    }

    /** Flink keeps the last checkpoint of a task that a rescale has moved for as long as the job keeps the slot. */
    void dropTasksThatEndedAt(long checkpoint) {
        for (File task : directoriesOfTasks()) {
            File[] all = below(task).toArray(File[]::new);
            if (all.length == 1 && all[0].getName().equals("chk_" + checkpoint)) {
                FileUtils.deleteDirectoryQuietly(all[0]);
            }
        }
    }

    /** Null unless exactly one task has the file. */
    static Path find(List<File> tasks, StateFile wanted) {
        File[] found = tasks.stream()
                .map(task -> new File(task, wanted.localPath))
                .filter(File::isFile)
                .toArray(File[]::new);
        return found.length == 1 && found[0].length() == wanted.bytes ? found[0].toPath() : null;
    }

    private static Stream<File> below(File directory) {
        File[] all = directory.listFiles(File::isDirectory);
        return all == null ? Stream.empty() : Stream.of(all);
    }
}
