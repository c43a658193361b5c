package dev.waterwheel.launcher.storage;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/**
 * Lists a directory in S3 without what was deleted. In a bucket with versions, MinIO goes on listing a directory whose objects all
 * have delete markers, and a job leaves one for each checkpoint. Here a directory exists only while an object lies in it, if only
 * its own marker.
 *
 * <p>With a {@link FlatListing}, deleted directories cost no request. Without one, each costs a few.
 */
public final class BucketListing {
    /** How many objects one request lists. */
    private static final int PAGE = 1000;

    private final Path directory;
    private final Map<String, FileStatus> entries = new TreeMap<>();

    private BucketListing(Path directory) {
        this.directory = directory;
    }

    /** Whether a directory lies in S3. */
    public static boolean isFor(Path directory) {
        return String.valueOf(directory.toUri().getScheme()).matches("s3[ap]?");
    }

    /** A directory that does not exist is empty. */
    public static FileStatus[] list(Path directory) throws IOException {
        BucketListing listing = new BucketListing(directory);
        listing.read();
        return listing.entries.values().toArray(FileStatus[]::new);
    }

    private void read() throws IOException {
        FlatListing objects = FlatListing.isOfferedBy(directory.getFileSystem()) ? new FlatListing(directory) : null;
        if (objects != null && take(objects, PAGE)) {
            return;
        }
        FileStatus[] listed = listWithDeleted(directory);
        // Reading on is cheaper than asking for each directory, for as many pages as there are directories to ask for.
        long inDoubt = Arrays.stream(listed).filter(this::isInDoubt).count();
        if (objects != null && take(objects, inDoubt * PAGE)) {
            return;
        }
        for (FileStatus entry : listed) {
            if (!isInDoubt(entry) || hasObject(entry.getPath())) {
                add(entry);
            }
        }
    }

    private boolean isInDoubt(FileStatus entry) {
        return entry.isDir() && !entries.containsKey(keyOf(entry));
    }

    /** Adds the entries that so many objects lie in. It returns true if the listing has ended. */
    private boolean take(FlatListing objects, long most) throws IOException {
        long depth = depthOf(directory);
        for (long taken = 0; taken < most; taken++) {
            FileStatus object = objects.next();
            if (object == null) {
                return true;
            }
            Path entry = object.getPath();
            while (depthOf(entry) > depth + 1) {
                entry = entry.getParent();
            }
            boolean isOwnMarker = object.isDir() && depthOf(entry) == depth;
            if (!isOwnMarker) {
                add(entry.equals(object.getPath()) ? object : new Directory(entry));
            }
        }
        return false;
    }

    /** Flink's own count takes a bucket without a slash for a directory in it. */
    private static long depthOf(Path path) {
        return Arrays.stream(path.getPath().split("/"))
                .filter(name -> !name.isEmpty())
                .count();
    }

    private void add(FileStatus entry) {
        entries.putIfAbsent(keyOf(entry), entry);
    }

    /** A bucket can have a file and a directory of one name. */
    private static String keyOf(FileStatus entry) {
        return entry.getPath().getName() + (entry.isDir() ? "/" : "");
    }

    /** Returns false for a directory of which only deleted objects are left. */
    public static boolean hasObject(Path directory) throws IOException {
        FileSystem files = directory.getFileSystem();
        if (FlatListing.isOfferedBy(files)) {
            return new FlatListing(directory).next() != null || isMarked(directory);
        }
        for (FileStatus entry : listWithDeleted(directory)) {
            if (!entry.isDir() || hasObject(entry.getPath())) {
                return true;
            }
        }
        return isMarked(directory);
    }

    /** No listing shows the marker of the listed directory. Only that marker lets a directory without entries exist. */
    private static boolean isMarked(Path directory) throws IOException {
        return listWithDeleted(directory).length == 0
                && directory.getFileSystem().exists(directory);
    }

    private static FileStatus[] listWithDeleted(Path directory) throws IOException {
        try {
            FileStatus[] entries = directory.getFileSystem().listStatus(directory);
            if (entries == null && directory.getFileSystem().exists(directory)) {
                throw new IOException(directory + " exists, but cannot be listed");
            }
            return entries == null ? new FileStatus[0] : entries;
        } catch (FileNotFoundException e) {
            return new FileStatus[0];
        }
    }
}
