package dev.waterwheel.launcher.files;

import java.io.Serializable;

/** How far TaskManagers are with the files that they are to fetch. */
final class FetchProgress implements Serializable {
    private static final long serialVersionUID = 1L;

    long bytes;
    long missing;
    boolean diskFull;

    void add(FetchProgress other) {
        bytes += other.bytes;
        missing += other.missing;
        diskFull |= other.diskFull;
    }
}
