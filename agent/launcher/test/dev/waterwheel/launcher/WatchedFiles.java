package dev.waterwheel.launcher;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.core.fs.FSDataInputStream;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.FileSystemFactory;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.fs.local.LocalFileSystem;
import org.apache.flink.util.function.ThrowingConsumer;

/** The local file system under another scheme. A test acts between its calls. */
public final class WatchedFiles extends LocalFileSystem {
    private static final String SCHEME = "watched";

    /** Gets the name and the path of each call. */
    static ThrowingConsumer<String, IOException> before = call -> {};

    /** The names of the files that were asked for and did not exist. Each costs several requests on S3. */
    static final Set<String> MISSED = ConcurrentHashMap.newKeySet();

    static Path pathOf(File file) {
        return new Path(SCHEME + ":" + file);
    }

    @Override
    public URI getUri() {
        return URI.create(SCHEME + ":///");
    }

    @Override
    public FileStatus getFileStatus(Path path) throws IOException {
        if (!pathToFile(path).exists()) {
            MISSED.add(path.getName());
        }
        return super.getFileStatus(path);
    }

    @Override
    public FileStatus[] listStatus(Path path) throws IOException {
        before.accept("list " + path);
        return super.listStatus(path);
    }

    @Override
    public FSDataInputStream open(Path path) throws IOException {
        before.accept("open " + path);
        return super.open(path);
    }

    @Override
    public FSDataOutputStream create(Path path, WriteMode mode) throws IOException {
        before.accept("create " + path);
        FSDataOutputStream out = super.create(path, mode);
        try {
            before.accept("write " + path);
        } catch (Error e) {
            out.close();
            throw e;
        }
        return out;
    }

    @Override
    public boolean delete(Path path, boolean recursive) throws IOException {
        before.accept("delete " + path);
        return super.delete(path, recursive);
    }

    /** Flink finds it as a service. */
    public static final class Factory implements FileSystemFactory {
        @Override
        public String getScheme() {
            return SCHEME;
        }

        @Override
        public FileSystem create(URI uri) {
            return new WatchedFiles();
        }
    }
}
