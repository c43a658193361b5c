package dev.waterwheel.sql.rehearsal;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.util.ExceptionUtils;
import org.apache.flink.util.IOUtils;

/**
 * A function for the job of `cluster check`, which returns its argument. When its task starts, it has as many files open in the
 * state storage as a real checkpoint has. So the buffers of the plugin must fit into the heap of a TaskManager.
 */
public final class OpenFiles extends ScalarFunction {
    private static final long serialVersionUID = 1;

    /** RocksDB uploads with four threads for each operator. */
    private static final int FILES = 8;

    /** The plugin for GCS takes its buffer in another thread. A file that exceeds its pipe of 1 MiB waits for that thread. */
    private static final int FILE_BYTES = 1280 << 10;

    public Integer eval(Integer value) {
        return value;
    }

    @Override
    public void open(FunctionContext context) throws IOException {
        write(new Path(GlobalConfiguration.loadConfiguration().get(CheckpointingOptions.CHECKPOINTS_DIRECTORY)));
    }

    /** Leaves no file. If the heap is too small, the OutOfMemoryError is the cause of the exception. */
    public static void write(Path directory) throws IOException {
        FileSystem files = directory.getFileSystem();
        List<AutoCloseable> closings = new ArrayList<>();
        List<AutoCloseable> deletions = new ArrayList<>();
        byte[] content = new byte[FILE_BYTES];
        try (AutoCloseable deleted = () -> IOUtils.closeAll(deletions);
                AutoCloseable closed = () -> IOUtils.closeAll(closings, Throwable.class)) {
            for (int i = 0; i < FILES; i++) {
                Path file = new Path(directory, "_waterwheel-" + UUID.randomUUID());
                OutputStream out = files.create(file, FileSystem.WriteMode.NO_OVERWRITE);
                closings.add(out);
                deletions.add(() -> files.delete(file, false));
                out.write(content);
                out.flush();
            }
        } catch (Exception | OutOfMemoryError e) {
            Throwable lackOfMemory = findLackOfMemory(e);
            String where = "The state storage at " + directory;
            throw lackOfMemory == null
                    ? new IOException(where + " cannot be written: " + e.getMessage(), e)
                    : new IOException(where + " needs more memory for " + FILES + " open files", lackOfMemory);
        }
    }

    /** An upload in another thread may tell its error only when its file is closed. Null: no error is one of memory. */
    private static Throwable findLackOfMemory(Throwable failure) {
        Throwable found =
                ExceptionUtils.findThrowable(failure, OutOfMemoryError.class).orElse(null);
        for (Throwable suppressed : failure.getSuppressed()) {
            found = found == null ? findLackOfMemory(suppressed) : found;
        }
        return found;
    }
}
