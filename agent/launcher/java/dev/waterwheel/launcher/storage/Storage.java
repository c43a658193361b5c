package dev.waterwheel.launcher.storage;

import dev.waterwheel.launcher.cluster.Cluster;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.RecoverableFsDataOutputStream;
import org.apache.flink.util.WrappingProxy;

/**
 * Calls to the state storage that mean the same on each of Flink's file systems. StorageContractTest shows that. A failure is an
 * IOException, never an empty answer.
 */
public final class Storage {
    /** Takes a file of no bytes for a missing one, and deletes a file before it overwrites it. */
    private static final String NATIVE_S3 = "NativeS3FileSystem";

    private static final byte[] NOT_EMPTY = {'\n'};
    private static final int LIST_TRIES = 10;

    private Storage() {}

    /**
     * A thread for calls to the storage. It must not inherit the class loader of a call to Flink, which Flink closes after that
     * call: the clients of S3 load their XML parser with it.
     */
    public static Thread newThread(Runnable task, String name) {
        Thread thread = Cluster.daemon(task, name);
        thread.setContextClassLoader(Storage.class.getClassLoader());
        return thread;
    }

    /**
     * Creates or replaces a small file, which is never missing in between. On Azure and HDFS a reader can find it empty. A file
     * without content gets a line break.
     */
    public static void write(Path file, byte[] content) throws IOException {
        FileSystem files = file.getFileSystem();
        byte[] bytes = content.length == 0 ? NOT_EMPTY : content;
        try {
            if ("file".equals(files.getUri().getScheme())) {
                Path part = new Path(file.getParent(), "." + UUID.randomUUID());
                writeInPlace(part, bytes);
                Files.move(localPath(part), localPath(file), StandardCopyOption.ATOMIC_MOVE);
            } else if (className(files).equals(NATIVE_S3)) {
                writeByUpload(file, bytes);
            } else {
                writeInPlace(file, bytes);
            }
        } catch (RuntimeException e) {
            throw new IOException(file + " cannot be written: " + e.getMessage(), e);
        }
    }

    private static void writeInPlace(Path file, byte[] bytes) throws IOException {
        try (OutputStream out = file.getFileSystem().create(file, FileSystem.WriteMode.OVERWRITE)) {
            out.write(bytes);
        }
    }

    /** The commit of a multipart upload replaces an object in one step. */
    private static void writeByUpload(Path file, byte[] bytes) throws IOException {
        try (RecoverableFsDataOutputStream out =
                file.getFileSystem().createRecoverableWriter().open(file)) {
            out.write(bytes);
            out.closeForCommit().commit();
        }
    }

    private static java.nio.file.Path localPath(Path path) {
        return java.nio.file.Path.of(path.getPath());
    }

    /** Flink wraps the file system of a plugin. */
    private static String className(Object files) {
        return files instanceof WrappingProxy
                ? className(((WrappingProxy<?>) files).getWrappedDelegate())
                : files.getClass().getSimpleName();
    }

    /** The first bytes of a file; null: there is no such file. */
    public static byte[] read(Path file, int mostBytes) throws IOException {
        // The error of open() does not tell: Presto has no FileNotFoundException, and "file" has one for each cause.
        if (status(file) == null) {
            return null;
        }
        try (InputStream in = file.getFileSystem().open(file)) {
            return in.readNBytes(mostBytes);
        } catch (IOException | RuntimeException e) {
            throw new IOException(file + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** Null: nothing is there. */
    public static FileStatus status(Path path) throws IOException {
        try {
            FileSystem files = path.getFileSystem();
            if ("file".equals(files.getUri().getScheme())
                    && !Files.isRegularFile(localPath(path).resolve("..").normalize())) {
                // Flink takes each error for a missing file, such as a directory that it may not enter.
                Files.readAttributes(localPath(path), BasicFileAttributes.class);
            }
            FileStatus status = files.getFileStatus(path);
            boolean isDeleted = status.isDir() && BucketListing.isFor(path) && !BucketListing.hasObject(path);
            return isDeleted ? null : status;
        } catch (FileNotFoundException | NoSuchFileException e) {
            return null;
        } catch (RuntimeException e) {
            throw new IOException(path + " cannot be read: " + e.getMessage(), e);
        }
    }

    /** A directory that is not there is empty: object storage has no directories. No list has a directory that was deleted. */
    public static FileStatus[] list(Path directory) throws IOException {
        FileNotFoundException lastError = null;
        for (int i = 0; i < LIST_TRIES; i++) {
            try {
                FileStatus[] all = BucketListing.isFor(directory)
                        ? BucketListing.list(directory)
                        : directory.getFileSystem().listStatus(directory);
                if (all != null) {
                    return all;
                }
            } catch (FileNotFoundException e) {
                lastError = e; // "file" also says this of an entry that was deleted during the list
            } catch (RuntimeException e) {
                throw new IOException(directory + " cannot be listed: " + e.getMessage(), e);
            }
            if (status(directory) == null) {
                return new FileStatus[0];
            }
        }
        throw new IOException(directory + " exists, but cannot be listed", lastError);
    }

    /** Returns when no file is left at or below a path. The result of Flink's call does not tell a refusal from a missing file. */
    public static void delete(Path path) throws IOException {
        FileSystem files = path.getFileSystem();
        try {
            files.delete(path, true);
            for (FileStatus left : filesAt(status(path))) {
                if (left.getLen() == 0 && className(files).equals(NATIVE_S3)) {
                    write(left.getPath(), NOT_EMPTY);
                }
                files.delete(left.getPath(), false);
                if (status(left.getPath()) != null) {
                    throw new IOException("the state storage refuses to delete " + left.getPath()
                            + ". Allow the job to delete in its directory");
                }
            }
        } catch (IOException | RuntimeException e) {
            throw new IOException(path + " cannot be deleted: " + e.getMessage(), e);
        }
    }

    /**
     * Deletes entries of one directory until a time in milliseconds, and at least one. One list proves that they are gone: on S3,
     * asking for each missing file costs several requests.
     *
     * @return false if the time was too short for all
     */
    public static boolean deleteSiblings(List<FileStatus> entries, long end) throws IOException {
        if (entries.isEmpty()) {
            return true;
        }
        Set<String> deleted = new HashSet<>();
        for (FileStatus entry : entries) {
            Path path = entry.getPath();
            try {
                path.getFileSystem().delete(path, entry.isDir());
            } catch (IOException | RuntimeException e) {
                throw new IOException(path + " cannot be deleted: " + e.getMessage(), e);
            }
            deleted.add(path.getName());
            if (System.currentTimeMillis() > end) {
                break;
            }
        }
        for (FileStatus left : list(entries.get(0).getPath().getParent())) {
            if (deleted.contains(left.getPath().getName())) {
                delete(left.getPath());
            }
        }
        return deleted.size() == entries.size();
    }

    private static List<FileStatus> filesAt(FileStatus status) throws IOException {
        if (status == null) {
            return List.of();
        }
        if (!status.isDir()) {
            return List.of(status);
        }
        List<FileStatus> all = new ArrayList<>();
        for (FileStatus below : list(status.getPath())) {
            all.addAll(filesAt(below));
        }
        return all;
    }
}
