package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.storage.Storage;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.filemerging.SegmentFileStateHandle;
import org.apache.flink.runtime.state.filesystem.FileStateHandle;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether each file of a snapshot exists with its size. An instance lists each directory once, and opens each file once,
 * however many snapshots name it. It does not compare the content of files.
 */
public final class Integrity {
    private static final int REQUESTS_AT_ONCE = 16;
    private static final int READ_TRIES = 2;

    private final boolean opens;
    private final Map<Path, Map<String, FileStatus>> listings = new HashMap<>();
    private final Set<Path> opened = ConcurrentHashMap.newKeySet();

    private Integrity(boolean opens) {
        this.opens = opens;
    }

    /** Costs one list for each directory. */
    public static Integrity byListing() {
        return new Integrity(false);
    }

    /** Also reads the last byte of each file, which finds one that is archived, or whose key is gone. */
    public static Integrity byOpening() {
        return new Integrity(true);
    }

    /** What was found of one snapshot. */
    public static final class Result {
        public final int files;
        public final long bytes;

        /** Ordered by path; empty: the snapshot is whole. */
        public final List<Damage> damages;

        Result(int files, long bytes, List<Damage> damages) {
            this.files = files;
            this.bytes = bytes;
            this.damages = damages;
        }

        /** The damage as flink.Damage; empty: there is none. */
        public Map<String, Object> damage() {
            if (damages.isEmpty()) {
                return Map.of();
            }
            return Map.of("file", damages.get(0).file.toString(), "kind", damages.get(0).kind, "files", damages.size());
        }
    }

    /** The next check lists the directories again. */
    public void forgetListings() {
        listings.clear();
    }

    /**
     * Fails if the storage cannot answer, and with {@link FileNotFoundException} if the snapshot itself is gone. A _metadata that
     * cannot be parsed is damage.
     */
    public Result check(String snapshot) throws IOException {
        try {
            return check(snapshot, Metadata.read(snapshot, Integrity.class.getClassLoader()));
        } catch (DamagedSnapshot e) {
            return new Result(0, 0, List.of(new Damage(metadataOf(snapshot), Damage.UNREADABLE)));
        }
    }

    /** The same for a snapshot whose _metadata has been read. */
    public Result check(String snapshot, CheckpointMetadata metadata) throws IOException {
        List<Callable<Damage>> checks = new ArrayList<>();
        long bytes = 0;
        for (NeededFile file : filesOf(metadata).values()) {
            FileStatus listed = listingOf(file.path.getParent()).get(file.path.getName());
            checks.add(() -> damageOf(file, listed));
            bytes += file.bytes;
        }
        List<Damage> damages = runAll(checks);
        // This read also fails if the whole storage is away, which is no damage.
        if (!damages.isEmpty() && Storage.read(metadataOf(snapshot), 1) == null) {
            throw new FileNotFoundException(snapshot + " was deleted while its files were checked");
        }
        return new Result(checks.size(), bytes, damages);
    }

    public static Path metadataOf(String snapshot) {
        return new Path(snapshot.replaceFirst("/_metadata$", ""), "_metadata");
    }

    private static Map<String, NeededFile> filesOf(CheckpointMetadata metadata) throws IOException {
        Map<String, NeededFile> files = new TreeMap<>();
        Handles.forEach(metadata, handle -> {
            NeededFile file = NeededFile.of(handle);
            if (file != null) {
                files.merge(file.path.toString(), file, (one, other) -> one.bytes >= other.bytes ? one : other);
            }
        });
        return files;
    }

    private Map<String, FileStatus> listingOf(Path directory) throws IOException {
        if (!listings.containsKey(directory)) {
            Map<String, FileStatus> byName = new HashMap<>();
            for (FileStatus file : Storage.list(directory)) {
                byName.put(file.getPath().getName(), file);
            }
            listings.put(directory, byName);
        }
        return listings.get(directory);
    }

    /** Null: there is none. A list may be older than the file, so it proves no damage. */
    private Damage damageOf(NeededFile file, FileStatus listed) throws IOException {
        FileStatus status = listed != null && file.isGivenBy(listed) ? listed : Storage.status(file.path);
        if (status == null) {
            return new Damage(file.path, Damage.MISSING);
        }
        if (!file.isGivenBy(status)) {
            return new Damage(file.path, status.isDir() ? Damage.UNREADABLE : Damage.WRONG_SIZE);
        }
        return opens && !canRead(file) ? new Damage(file.path, Damage.UNREADABLE) : null;
    }

    private boolean canRead(NeededFile file) {
        for (int tries = 0; tries < READ_TRIES && !opened.contains(file.path); tries++) {
            try (FSDataInputStream in = file.path.getFileSystem().open(file.path)) {
                in.seek(file.bytes - 1);
                if (in.read() >= 0) {
                    opened.add(file.path);
                }
            } catch (IOException | RuntimeException e) {
                LoggerFactory.getLogger(Integrity.class).warn("{} cannot be read: {}", file.path, e.toString());
            }
        }
        return opened.contains(file.path);
    }

    private static List<Damage> runAll(List<Callable<Damage>> checks) throws IOException {
        ExecutorService threads =
                Executors.newFixedThreadPool(REQUESTS_AT_ONCE, task -> Storage.newThread(task, "waterwheel-integrity"));
        try {
            List<Future<Damage>> answers = new ArrayList<>();
            checks.forEach(check -> answers.add(threads.submit(check)));
            List<Damage> damages = new ArrayList<>();
            for (Future<Damage> answer : answers) {
                if (answer.get() != null) {
                    damages.add(answer.get());
                }
            }
            return damages;
        } catch (ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } finally {
            threads.shutdownNow();
        }
    }

    private static final class NeededFile {
        private final Path path;
        private final long bytes;

        /** With file merging, later checkpoints append to a file. */
        private final boolean mayBeLonger;

        private NeededFile(Path path, long bytes, boolean mayBeLonger) {
            this.path = path;
            this.bytes = bytes;
            this.mayBeLonger = mayBeLonger;
        }

        /** Null: this part of a snapshot needs no byte of a file. */
        static NeededFile of(Object handle) {
            if (handle instanceof FileStateHandle) {
                FileStateHandle file = (FileStateHandle) handle;
                return file.getStateSize() > 0 ? new NeededFile(file.getFilePath(), file.getStateSize(), false) : null;
            }
            if (handle instanceof SegmentFileStateHandle) {
                SegmentFileStateHandle part = (SegmentFileStateHandle) handle;
                long end = part.getStartPos() + part.getStateSize();
                return part.getStateSize() > 0 ? new NeededFile(part.getFilePath(), end, true) : null;
            }
            return null;
        }

        boolean isGivenBy(FileStatus status) {
            return !status.isDir() && (mayBeLonger ? status.getLen() >= bytes : status.getLen() == bytes);
        }
    }
}
