package dev.waterwheel.launcher.files;

import java.io.Serializable;
import java.util.Map;

/** How far TaskManagers are with the files that they are to fetch. */
final class FetchProgress implements Serializable {
    private static final long serialVersionUID = 1L;

    long bytes;
    long missing;
    boolean diskFull;

    /** With a full disk: how many bytes that TaskManager needs, and how many it has for the files. */
    long needs;

    long has;

    /** The last read of a file has failed. */
    boolean failing;

    /** A file whose reads keep failing; empty: there is none. */
    String unreadable = "";

    void add(FetchProgress other) {
        bytes += other.bytes;
        missing += other.missing;
        failing |= other.failing;
        unreadable = unreadable.isEmpty() ? other.unreadable : unreadable;
        if (other.diskFull) {
            diskFull = true;
            needs = other.needs;
            has = other.has;
        }
    }

    Map<String, Object> answer() {
        return Map.ofEntries(
                Map.entry("bytes", bytes),
                Map.entry("missing", missing),
                Map.entry("diskFull", diskFull),
                Map.entry("shortage", Map.of("needs", needs, "has", has)),
                Map.entry("failing", failing),
                Map.entry("unreadable", unreadable));
    }
}
