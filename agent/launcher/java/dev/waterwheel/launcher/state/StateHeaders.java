package dev.waterwheel.launcher.state;

import dev.waterwheel.launcher.cluster.Cluster;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshotSerializationUtil;
import org.apache.flink.core.memory.DataInputViewStreamWrapper;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.state.IncrementalKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupsStateHandle;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.runtime.state.metainfo.StateMetaInfoSnapshot;
import org.apache.flink.runtime.state.metainfo.StateMetaInfoSnapshotReadersWriters;

/**
 * The names and serializers of an operator's state in a snapshot. Flink writes them before the data, which is not read. Each
 * serializer is read by Flink's own code with the program's classes, so what fails here fails in a restore.
 */
public final class StateHeaders {
    /** Of the headers of keyed and of operator state, from Flink 1.18 on. */
    private static final int FORMAT = 6;

    private static final int MOST_SUBTASKS = 4;
    private static final int MOST_BYTES = 8 << 20;
    private static final int LONGEST_NAME = 1 << 17;
    private static final ThreadPoolExecutor READERS = readers();

    /** By their names. Timers are among them. */
    public final Map<String, StateMetaInfoSnapshot> states = new TreeMap<>();

    /** Null: the operator has no keyed state. */
    public TypeSerializerSnapshot<?> key;

    /** What Flink threw when it read a header; null: nothing. */
    public Throwable failure;

    /** The state that {@link #failure} is about; empty: the key. */
    public String failedState = "";

    /** Why some headers were not read; empty: all were. */
    public String unknown = "";

    private StateHeaders() {}

    /** Starts to read. Subtasks of one operator run the same code, so a few of them stand for all. */
    public static CompletableFuture<StateHeaders> read(OperatorState state, ClassLoader classes) {
        return CompletableFuture.supplyAsync(() -> readNow(state, classes), READERS);
    }

    /** Waits until a value of {@link System#nanoTime}. */
    public static StateHeaders await(CompletableFuture<StateHeaders> reading, long deadline) {
        try {
            return reading.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            reading.cancel(false);
            return notRead("the state storage did not answer in time");
        } catch (ExecutionException e) {
            return notRead(String.valueOf(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return notRead("the check was interrupted");
        }
    }

    public static StateHeaders notRead(String why) {
        StateHeaders headers = new StateHeaders();
        headers.unknown = why;
        return headers;
    }

    private static StateHeaders readNow(OperatorState state, ClassLoader classes) {
        StateHeaders headers = new StateHeaders();
        Thread.currentThread().setContextClassLoader(classes);
        try {
            state.getStates().stream()
                    .filter(OperatorSubtaskState::hasState)
                    .limit(MOST_SUBTASKS)
                    .forEach(subtask -> headers.readSubtask(subtask, classes));
        } finally {
            Thread.currentThread().setContextClassLoader(StateHeaders.class.getClassLoader());
        }
        return headers;
    }

    private void readSubtask(OperatorSubtaskState subtask, ClassLoader classes) {
        for (KeyedStateHandle handle : subtask.getManagedKeyedState()) {
            if (handle instanceof KeyGroupsStateHandle) {
                readFile((KeyGroupsStateHandle) handle, true, classes);
            } else if (handle instanceof IncrementalKeyedStateHandle) {
                readFile(((IncrementalKeyedStateHandle) handle).getMetaDataStateHandle(), true, classes);
            } else {
                unknown = "Waterwheel does not read state of the kind "
                        + handle.getClass().getSimpleName();
            }
        }
        for (OperatorStateHandle handle : subtask.getManagedOperatorState()) {
            if (!handle.getStateNameToPartitionOffsets().isEmpty()) {
                readFile(handle, false, classes);
            }
        }
    }

    private void readFile(StreamStateHandle file, boolean keyed, ClassLoader classes) {
        if (failure != null) {
            return;
        }
        try (Limited stored = new Limited(file.openInputStream())) {
            DataInputViewStreamWrapper in = new DataInputViewStreamWrapper(new BufferedInputStream(stored));
            int format = in.readInt();
            if (format != FORMAT) {
                throw new IOException("the header has the format " + format);
            }
            in.readBoolean(); // whether the data is compressed
            try {
                readStates(in, keyed, classes);
            } catch (IOException | RuntimeException | LinkageError e) {
                if (stored.failure != null) {
                    throw stored.failure;
                }
                failure = e;
            }
        } catch (IOException e) {
            unknown = "a file of its state cannot be read: " + e;
        }
    }

    private void readStates(DataInputViewStreamWrapper in, boolean keyed, ClassLoader classes) throws IOException {
        if (keyed) {
            failedState = "";
            key = TypeSerializerSnapshotSerializationUtil.readSerializerSnapshot(in, classes);
        } else {
            readList(in, classes); // broadcast states follow in a second list
        }
        readList(in, classes);
    }

    private void readList(DataInputViewStreamWrapper in, ClassLoader classes) throws IOException {
        int version = StateMetaInfoSnapshotReadersWriters.CURRENT_STATE_META_INFO_SNAPSHOT_VERSION;
        for (int left = in.readShort(); left > 0; left--) {
            in.mark(LONGEST_NAME);
            failedState = in.readUTF();
            in.reset();
            StateMetaInfoSnapshot state =
                    StateMetaInfoSnapshotReadersWriters.getReader(version).readStateMetaInfoSnapshot(in, classes);
            states.put(state.getName(), state);
        }
    }

    /** The serializers of a state's values, keys and namespaces. */
    public static List<TypeSerializerSnapshot<?>> serializers(StateMetaInfoSnapshot state) {
        return new ArrayList<>(new TreeMap<>(state.getSerializerSnapshotsImmutable()).values());
    }

    private static ThreadPoolExecutor readers() {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                8,
                8,
                5,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                work -> Cluster.daemon(work, "waterwheel-state"));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Ends after {@link #MOST_BYTES}, and remembers a failure of the storage: that says nothing about the state. */
    private static final class Limited extends FilterInputStream {
        private IOException failure;
        private long left = MOST_BYTES;

        Limited(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            try {
                int count = left > 0 ? in.read(buffer, offset, length) : -1;
                if (count < 0) {
                    throw new IOException("its header is cut off, or longer than " + MOST_BYTES + " bytes");
                }
                left -= count;
                return count;
            } catch (IOException | RuntimeException e) {
                failure = e instanceof IOException ? (IOException) e : new IOException(e);
                throw failure;
            }
        }

        /** Keeps the buffer from reading ahead, so that the end of a file is an error only if a header needs more. */
        @Override
        public int available() {
            return 0;
        }
    }
}
