package dev.waterwheel.launcher.files;

import static dev.waterwheel.internals.FlinkMembers.LAST_COMPLETED;
import static dev.waterwheel.internals.FlinkMembers.ROCKSDB_DIRECTORY;
import static dev.waterwheel.internals.FlinkMembers.SNAPSHOT_STRATEGY;
import static dev.waterwheel.internals.FlinkMembers.UPLOADED_FILES;

import dev.waterwheel.internals.Misfit;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.runtime.state.DirectoryStateHandle;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle.HandleAndLocalPath;
import org.apache.flink.runtime.state.IncrementalLocalKeyedStateHandle;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.KeyedStateBackendParametersImpl;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.StateBackend;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts RocksDB for one operator from the files of the {@link FileCache}. If the task has other key groups than before, it also
 * tells Flink which files the state storage has already. Flink would upload them all again.
 */
final class Restore {
    private static final Logger LOG = LoggerFactory.getLogger(Restore.class);

    private final List<IncrementalRemoteKeyedStateHandle> states = new ArrayList<>();
    private final FileCache cache;
    private final Path directory;

    /** By {@link #identityOf}. Each file keeps a link of its own until the end, so no other file can get its inode. */
    private final Map<Object, StreamStateHandle> stored = new HashMap<>();

    private Restore(Collection<KeyedStateHandle> handles, FileCache cache) {
        handles.forEach(handle -> states.add((IncrementalRemoteKeyedStateHandle) handle));
        this.cache = cache;
        directory = cache.directory.resolve("restore-" + UUID.randomUUID());
    }

    /** The state must be one that {@link OwnFiles#canBorrow}. */
    static <K> Object create(StateBackend rocksDb, StateBackend.KeyedStateBackendParameters<K> given, FileCache cache)
            throws Exception {
        Restore restore = new Restore(given.getStateHandles(), cache);
        List<StateFile> files = new ArrayList<>();
        restore.states.forEach(state -> files.addAll(StateFile.allOf(state)));
        boolean isRescaled = restore.states.stream()
                .anyMatch(state -> !state.getKeyGroupRange().equals(given.getKeyGroupRange()));
        if (files.isEmpty()) {
            return rocksDb.createKeyedStateBackend(given);
        }
        if (isRescaled) {
            cache.noteRescale(restore.states.get(0).getCheckpointId());
        }
        boolean isFetched = cache.beginRestore(files);
        try {
            List<KeyedStateHandle> local = isFetched || isRescaled ? restore.makeLocal(files) : null;
            if (local == null) {
                return rocksDb.createKeyedStateBackend(given);
            }
            KeyedStateBackendParametersImpl<K> parameters = new KeyedStateBackendParametersImpl<>(given);
            parameters.setStateHandles(local);
            Object backend = rocksDb.createKeyedStateBackend(parameters);
            restore.declareUploaded(backend);
            return backend;
        } finally {
            cache.endRestore();
            FileUtils.deleteDirectoryQuietly(restore.directory.toFile());
        }
    }

    /** Null: Flink is to try it, and to say in its own words what is wrong. */
    private List<KeyedStateHandle> makeLocal(List<StateFile> files) throws InterruptedException {
        long began = System.nanoTime();
        files.forEach(cache::download);
        try {
            List<KeyedStateHandle> local = new ArrayList<>();
            for (IncrementalRemoteKeyedStateHandle state : states) {
                local.add(makeLocal(state, Files.createDirectories(directory.resolve("state-" + local.size()))));
            }
            LOG.info("{} files of state are local after {} ms", files.size(), (System.nanoTime() - began) / 1_000_000);
            return local;
        } catch (IOException | RuntimeException e) {
            LOG.warn("The state is downloaded again", e);
            return null;
        }
    }

    private KeyedStateHandle makeLocal(IncrementalRemoteKeyedStateHandle state, Path into)
            throws IOException, InterruptedException {
        for (HandleAndLocalPath file : state.getPrivateState()) {
            copy(file.getHandle(), into.resolve(nameOf(file)));
        }
        for (HandleAndLocalPath file : state.getSharedState()) {
            Path kept = directory.resolve(UUID.randomUUID().toString());
            StateFile remote = StateFile.of(state, file);
            if (remote == null) {
                copy(file.getHandle(), kept);
            } else {
                Files.createLink(kept, cache.download(remote).await());
            }
            stored.put(identityOf(kept), file.getHandle());
            Files.createLink(into.resolve(nameOf(file)), kept);
        }
        return new IncrementalLocalKeyedStateHandle(
                state.getBackendIdentifier(),
                state.getCheckpointId(),
                new DirectoryStateHandle(into, state.getStateSize()),
                state.getKeyGroupRange(),
                state.getMetaDataStateHandle(),
                state.getSharedState());
    }

    private static Path nameOf(HandleAndLocalPath file) {
        return Path.of(file.getLocalPath()).getFileName();
    }

    private static void copy(StreamStateHandle from, Path to) throws IOException {
        try (InputStream in = from.openInputStream()) {
            Files.copy(in, to);
        }
    }

    /** RocksDB renames the files that it merges, and never uses a name twice. It links them, so the inode tells which is which. */
    private void declareUploaded(Object backend) {
        try {
            Object snapshots = SNAPSHOT_STRATEGY.get(backend);
            Map<Long, Collection<HandleAndLocalPath>> uploaded = UPLOADED_FILES.get(snapshots);
            if (!uploaded.isEmpty()) {
                return;
            }
            List<HandleAndLocalPath> files =
                    storedFilesIn(ROCKSDB_DIRECTORY.<File>get(backend).toPath().resolve("db"));
            long checkpoint = states.get(0).getCheckpointId();
            synchronized (uploaded) {
                LAST_COMPLETED.set(snapshots, checkpoint);
                uploaded.put(checkpoint, files);
            }
            LOG.info("{} of {} restored files need no upload", files.size(), stored.size());
        } catch (IOException | Misfit | ClassCastException e) {
            LOG.warn("The first checkpoint uploads the whole state", e);
        }
    }

    private List<HandleAndLocalPath> storedFilesIn(Path database) throws IOException {
        List<HandleAndLocalPath> files = new ArrayList<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(database, "*.sst")) {
            for (Path file : all) {
                try {
                    StreamStateHandle handle = stored.get(identityOf(file));
                    if (handle != null) {
                        files.add(
                                HandleAndLocalPath.of(handle, file.getFileName().toString()));
                    }
                } catch (NoSuchFileException e) {
                    LOG.debug("A compaction has removed {}", file);
                }
            }
        }
        return files;
    }

    /** Equal only for links to one file that has not changed. */
    private static Object identityOf(Path file) throws IOException {
        BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
        Object inode = attributes.fileKey() == null ? new Object() : attributes.fileKey();
        return Arrays.asList(inode, attributes.size(), attributes.lastModifiedTime());
    }
}
