package dev.waterwheel.launcher.storage;

import static dev.waterwheel.internals.PluginMembers.FLINK_STATUS;
import static dev.waterwheel.internals.PluginMembers.HADOOP_FILE_SYSTEM;
import static dev.waterwheel.internals.PluginMembers.HADOOP_PATH;
import static dev.waterwheel.internals.PluginMembers.HAS_NEXT;
import static dev.waterwheel.internals.PluginMembers.LIST_FILES;
import static dev.waterwheel.internals.PluginMembers.LIST_OBJECTS;
import static dev.waterwheel.internals.PluginMembers.NEXT;

import dev.waterwheel.internals.DeclaredMethod;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.apache.flink.core.fs.FileStatus;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.util.TemporaryClassLoaderContext;
import org.apache.flink.util.WrappingProxy;

/**
 * The objects at any depth below a directory of a bucket. One request brings a thousand, and no deleted object is among them.
 * Flink's own interface lacks this call, so it goes to the client inside the plugin.
 */
final class FlatListing {
    private final ClassLoader plugin;
    private final Class<?> statusClass;

    /** It is null if the directory does not exist. */
    private final Object iterator;

    FlatListing(Path directory) throws IOException {
        Object files = unwrap(directory.getFileSystem());
        plugin = files.getClass().getClassLoader();
        statusClass = FLINK_STATUS.ownerIn(plugin);
        iterator = callPlugin(() -> {
            Object client = HADOOP_FILE_SYSTEM.invoke(files);
            DeclaredMethod list = LIST_OBJECTS.isOfferedBy(client) ? LIST_OBJECTS : LIST_FILES;
            try {
                return list.invoke(client, HADOOP_PATH.invoke(files, directory), true);
            } catch (FileNotFoundException e) {
                return null;
            }
        });
    }

    static boolean isOfferedBy(FileSystem wrapped) {
        Object files = unwrap(wrapped);
        return HADOOP_FILE_SYSTEM.isExpectedIn(files)
                && HADOOP_FILE_SYSTEM.isOfferedBy(files)
                && HADOOP_PATH.isOfferedBy(files)
                && FLINK_STATUS.hasOwnerIn(files.getClass().getClassLoader());
    }

    /** Returns null after the last object. The marker of a directory comes as that directory. */
    FileStatus next() throws IOException {
        return callPlugin(() -> {
            boolean hasNext = iterator != null && HAS_NEXT.<Boolean>invoke(iterator);
            return hasNext ? FLINK_STATUS.invoke(statusClass, NEXT.<Object>invoke(iterator)) : null;
        });
    }

    private static Object unwrap(Object files) {
        return files instanceof WrappingProxy ? unwrap(((WrappingProxy<?>) files).getWrappedDelegate()) : files;
    }

    private <T> T callPlugin(Callable<T> call) throws IOException {
        try (TemporaryClassLoaderContext ignored = TemporaryClassLoaderContext.of(plugin)) {
            return call.call();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
