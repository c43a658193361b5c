package dev.waterwheel.launcher.state;

import static dev.waterwheel.internals.FlinkMembers.STORE_METADATA;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.flink.runtime.checkpoint.Checkpoints;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.runtime.state.filesystem.AbstractFsCheckpointStorageAccess;

/** Reads the file _metadata of a snapshot, and tells its damage from a failure of the storage. */
public final class Metadata {
    /** Flink refuses a format that it does not know with these words. A later Flink may have written it. */
    private static final String UNKNOWN_FORMAT = "Unrecognized checkpoint version number: [0-9]{1,2}";

    private static final long LEAST_ROOM = 8 << 20;
    private static final long ROOM_PER_BYTE = 50;

    private Metadata() {}

    /** Throws {@link DamagedSnapshot} only if the file is to blame. */
    public static CheckpointMetadata read(String snapshot, ClassLoader classes) throws IOException {
        StreamStateHandle file = AbstractFsCheckpointStorageAccess.resolveCheckpointPointer(snapshot)
                .getMetadataHandle();
        try (InputStream in = file.openInputStream()) {
            return parse(in, file.getStateSize(), snapshot, classes);
        }
    }

    /** Files that the metadata names relative to its directory stay relative. */
    public static void write(CheckpointMetadata metadata, OutputStream out) throws IOException {
        try {
            STORE_METADATA.invoke(Checkpoints.class, metadata, out);
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    static CheckpointMetadata parse(InputStream in, long size, String snapshot, ClassLoader classes)
            throws IOException {
        Watched watched = new Watched(in);
        try {
            return Checkpoints.loadCheckpointMetadata(new DataInputStream(watched), classes, snapshot);
        } catch (IOException | RuntimeException e) {
            boolean endsEarly = e instanceof EOFException;
            if (watched.failed || endsEarly && watched.bytes < size || hasOtherReason(e)) {
                throw e;
            }
            String how = endsEarly ? "it ends after " + size + " bytes" : "Flink cannot parse it";
            throw new DamagedSnapshot(snapshot + "/_metadata is damaged: " + how);
        } catch (OutOfMemoryError e) {
            if (watched.failed || !isWrongLength(e, size)) {
                throw e;
            }
            throw new DamagedSnapshot(snapshot + "/_metadata is damaged: Flink cannot parse it");
        }
    }

    /** Flink allocates what a length in the file says. That length is wrong if the heap has ample room for a file of this size. */
    private static boolean isWrongLength(OutOfMemoryError e, long size) {
        Runtime heap = Runtime.getRuntime();
        long room = heap.maxMemory() - heap.totalMemory() + heap.freeMemory();
        boolean ofHeap = String.valueOf(e.getMessage()).matches("Java heap space.*|Requested array size.*");
        return ofHeap && room > LEAST_ROOM + ROOM_PER_BYTE * size;
    }

    /** The parser also loads classes, and asks the storage for the snapshot's directory. */
    private static boolean hasOtherReason(Exception e) {
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException
                    || cause instanceof ReflectiveOperationException
                    || cause instanceof LinkageError) {
                return true;
            }
        }
        return String.valueOf(e.getMessage()).matches(UNKNOWN_FORMAT);
    }

    /** Counts what the storage gives, and notes whether it has failed. */
    private static final class Watched extends FilterInputStream {
        private long bytes;
        private boolean failed;

        Watched(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            failed = true;
            int next = in.read();
            failed = false;
            bytes += next < 0 ? 0 : 1;
            return next;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            failed = true;
            int count = in.read(into, offset, length);
            failed = false;
            bytes += Math.max(count, 0);
            return count;
        }
    }
}
