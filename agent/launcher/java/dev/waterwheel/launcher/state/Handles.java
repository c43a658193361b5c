package dev.waterwheel.launcher.state;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.checkpoint.OperatorState;
import org.apache.flink.runtime.checkpoint.metadata.CheckpointMetadata;
import org.apache.flink.runtime.state.IncrementalRemoteKeyedStateHandle;
import org.apache.flink.runtime.state.KeyGroupsStateHandle;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.changelog.ChangelogStateBackendHandle;
import org.apache.flink.runtime.state.changelog.ChangelogStateHandleStreamImpl;
import org.apache.flink.runtime.state.changelog.inmemory.InMemoryChangelogStateHandle;
import org.apache.flink.util.InstantiationUtil;
import org.apache.flink.util.function.FunctionWithException;

/**
 * Reaches all state handles of a snapshot. Their classes differ between versions of Flink, but all are serializable, since high
 * availability saves them so. Java's serialization therefore visits each one.
 */
final class Handles {
    /** The kinds of keyed state that name each of their files by a path. */
    private static final List<Class<?>> KEYED = List.of(
            KeyGroupsStateHandle.class,
            IncrementalRemoteKeyedStateHandle.class,
            ChangelogStateBackendHandle.class,
            ChangelogStateHandleStreamImpl.class,
            InMemoryChangelogStateHandle.class);

    private Handles() {}

    /** Gives each path that a snapshot names. Fails for a kind of keyed state that may name files in another way. */
    static void forEachPath(CheckpointMetadata metadata, Consumer<Path> action) throws IOException {
        write(metadata, OutputStream.nullOutputStream(), object -> {
            if (object instanceof Path) {
                action.accept((Path) object);
                return null;
            }
            return object;
        });
    }

    /** Gives each object of a snapshot, and so each handle. It fails as {@link #forEachPath} does. */
    static void forEach(CheckpointMetadata metadata, Consumer<Object> action) throws IOException {
        write(metadata, OutputStream.nullOutputStream(), object -> {
            action.accept(object);
            return object;
        });
    }

    /** A copy of a snapshot's metadata, with other objects in the place of some. */
    static CheckpointMetadata replace(
            CheckpointMetadata metadata, FunctionWithException<Object, Object, IOException> replacement)
            throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(metadata, bytes, replacement);
        try {
            List<OperatorState> states = InstantiationUtil.deserializeObject(
                    new ByteArrayInputStream(bytes.toByteArray()), OperatorState.class.getClassLoader());
            return new CheckpointMetadata(
                    metadata.getCheckpointId(), states, metadata.getMasterStates(), metadata.getCheckpointProperties());
        } catch (ClassNotFoundException e) {
            throw new IOException("Flink lacks a class of its own state handles", e);
        }
    }

    private static void write(
            CheckpointMetadata metadata, OutputStream to, FunctionWithException<Object, Object, IOException> visitor)
            throws IOException {
        try (ObjectOutputStream out = new ObjectOutputStream(to) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object object) throws IOException {
                if (object instanceof KeyedStateHandle && KEYED.stream().noneMatch(kind -> kind.isInstance(object))) {
                    throw new IOException(
                            "the files of " + object.getClass().getName() + " are not known to this agent");
                }
                return visitor.apply(object);
            }
        }) {
            out.writeObject(new ArrayList<>(metadata.getOperatorStates()));
        }
    }
}
