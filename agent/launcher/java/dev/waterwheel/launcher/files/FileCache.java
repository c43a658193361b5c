package dev.waterwheel.launcher.files;

import dev.waterwheel.launcher.storage.Storage;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The files that a TaskManager has fetched ahead. It lies on the volume of RocksDB, so a restore only links them. */
final class FileCache {
    private static final Logger LOG = LoggerFactory.getLogger(FileCache.class);

    /** As many as Flink has for a restore. */
    private static final int DOWNLOADS = 4;

    private static final int BUFFER = 1 << 20;
    private static final int READ_TRIES = 3;

    /** A fetch leaves so much of the disk free. */
    private static final long SPARE_BYTES = 256 << 20;

    /** The cache keeps files on the disk that RocksDB has compacted away. So it is emptied if no restore comes, and soon after one. */
    private static final Duration KEPT_FOR_RESTORE = Duration.ofMinutes(15);

    private static final Duration KEPT_AFTER_RESTORE = Duration.ofSeconds(20);
    private static final Duration KEPT_AFTER_RESCALE = Duration.ofMinutes(2);

    final LocalCheckpoints local = new LocalCheckpoints();
    final Path directory;

    private final ExecutorService downloads =
            Executors.newFixedThreadPool(DOWNLOADS, task -> Storage.newThread(task, "waterwheel-fetch"));
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(task -> Storage.newThread(task, "waterwheel-cache"));

    private final Map<org.apache.flink.core.fs.Path, Entry> entries = new HashMap<>();
    private ScheduledFuture<?> expiry;
    private int restores;

    FileCache(Path directory) {
        this.directory = directory;
    }

    /** Makes these files the content of the cache. It returns at once, and downloads what is missing. */
    synchronized FetchProgress want(Collection<StateFile> files) throws IOException {
        Set<org.apache.flink.core.fs.Path> wanted = new HashSet<>();
        files.forEach(file -> wanted.add(file.path));
        keepOnly(wanted);
        linkLocal(files);
        FetchProgress progress = new FetchProgress();
        for (StateFile file : files) {
            Entry entry = entries.get(file.path);
            progress.bytes += file.bytes;
            progress.missing += entry == null || entry.hasFailed() ? file.bytes : file.bytes - entry.copied;
            int failures = entry == null ? 0 : entry.failuresInARow();
            progress.failing |= failures > 0;
            if (failures >= READ_TRIES) {
                progress.unreadable = file.path.toString();
            }
        }
        long usable = usableBytes();
        progress.diskFull = progress.missing > 0 && progress.missing + SPARE_BYTES > usable;
        if (progress.diskFull) {
            progress.needs = progress.bytes + SPARE_BYTES;
            progress.has = progress.bytes - progress.missing + usable;
            keepOnly(Set.of());
        } else {
            files.forEach(this::download);
        }
        expireAfter(KEPT_FOR_RESTORE);
        return progress;
    }

    long usableBytes() throws IOException {
        return Files.getFileStore(directory).getUsableSpace();
    }

    /** Begins a restore, during which no file leaves the cache. It reports whether any of these is here, or on its way. */
    synchronized boolean beginRestore(Collection<StateFile> files) throws IOException {
        linkLocal(files);
        restores++;
        return files.stream().anyMatch(file -> entries.containsKey(file.path));
    }

    synchronized void endRestore() {
        restores--;
        expireAfter(KEPT_AFTER_RESTORE);
    }

    /** Frees the disk of the tasks from before a rescale, when all new ones have had time to link their files. */
    void noteRescale(long checkpoint) {
        timer.schedule(
                () -> local.dropTasksThatEndedAt(checkpoint), KEPT_AFTER_RESCALE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Begins to download a file, unless it is here or on its way. */
    synchronized Entry download(StateFile file) {
        Entry known = entries.get(file.path);
        if (known != null && !known.hasFailed()) {
            return known;
        }
        Entry entry = new Entry(newFile());
        entry.failuresBefore = known == null ? 0 : known.failuresInARow();
        entries.put(file.path, entry);
        downloads.execute(() -> entry.copy(file));
        return entry;
    }

    private void linkLocal(Collection<StateFile> files) throws IOException {
        Files.createDirectories(directory);
        List<File> tasks = local.directoriesOfTasks();
        for (StateFile file : files) {
            Entry known = entries.get(file.path);
            boolean isNeeded = known == null || known.hasFailed() || restores == 0 && !known.done.isDone();
            Path found = isNeeded ? LocalCheckpoints.find(tasks, file) : null;
            Entry linked = new Entry(newFile());
            if (found != null && linked.link(found, file.bytes)) {
                entries.put(file.path, linked);
                if (known != null) {
                    known.drop();
                }
            }
        }
    }

    private Path newFile() {
        return directory.resolve(UUID.randomUUID().toString());
    }

    private synchronized void keepOnly(Set<org.apache.flink.core.fs.Path> wanted) {
        if (restores == 0) {
            entries.entrySet().stream()
                    .filter(entry -> !wanted.contains(entry.getKey()))
                    .forEach(entry -> entry.getValue().drop());
            entries.keySet().retainAll(wanted);
        }
    }

    private void expireAfter(Duration time) {
        if (expiry != null) {
            expiry.cancel(false);
        }
        expiry = timer.schedule(() -> keepOnly(Set.of()), time.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** One file of the cache. */
    static final class Entry {
        private final Path file;
        private final CompletableFuture<Path> done = new CompletableFuture<>();
        private volatile long copied;
        private int failuresBefore;

        private Entry(Path file) {
            this.file = file;
        }

        Path await() throws IOException, InterruptedException {
            try {
                return done.get();
            } catch (ExecutionException e) {
                throw new IOException(e.getCause());
            }
        }

        private boolean hasFailed() {
            return done.isCompletedExceptionally();
        }

        /** A failure counts until the file is here. */
        private int failuresInARow() {
            if (!done.isDone()) {
                return failuresBefore;
            }
            return hasFailed() ? failuresBefore + 1 : 0;
        }

        private boolean link(Path existing, long bytes) {
            try {
                Files.createLink(file, existing);
            } catch (IOException | UnsupportedOperationException e) {
                return false; // a newer checkpoint has replaced it, or it lies on another volume
            }
            copied = bytes;
            return done.complete(file);
        }

        private void copy(StateFile remote) {
            try {
                if (!done.isDone()) {
                    copyWhileWanted(remote);
                }
                if (!done.complete(file)) {
                    delete();
                }
            } catch (IOException | RuntimeException e) {
                LOG.info("{} was not fetched: {}", remote.path, e.toString());
                done.completeExceptionally(e);
                delete();
            }
        }

        private void copyWhileWanted(StateFile remote) throws IOException {
            try (InputStream in = remote.path.getFileSystem().open(remote.path);
                    OutputStream out = Files.newOutputStream(file)) {
                byte[] buffer = new byte[BUFFER];
                for (int count = in.read(buffer); count >= 0 && !done.isDone(); count = in.read(buffer)) {
                    out.write(buffer, 0, count);
                    copied += count;
                }
            }
            if (!done.isDone() && copied != remote.bytes) {
                throw new IOException("it has " + copied + " bytes, and its checkpoint says " + remote.bytes);
            }
        }

        private void drop() {
            done.cancel(false);
            delete();
        }

        private void delete() {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                LOG.warn("{} stays until this TaskManager ends", file, e);
            }
        }
    }
}
