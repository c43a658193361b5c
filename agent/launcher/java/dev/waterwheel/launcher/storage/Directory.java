package dev.waterwheel.launcher.storage;

import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.Path;

/** A directory in a bucket that exists because an object lies in it. It has no size and no time. */
final class Directory implements FileStatus {
    private final Path path;

    Directory(Path path) {
        this.path = path;
    }

    @Override
    public Path getPath() {
        return path;
    }

    @Override
    public boolean isDir() {
        return true;
    }

    @Override
    public long getLen() {
        return 0;
    }

    @Override
    public long getBlockSize() {
        return 0;
    }

    @Override
    public short getReplication() {
        return 0;
    }

    @Override
    public long getModificationTime() {
        return 0;
    }

    @Override
    public long getAccessTime() {
        return 0;
    }
}
