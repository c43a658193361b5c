package dev.waterwheel.internals;

import static dev.waterwheel.internals.Feature.START;
import static dev.waterwheel.internals.Owners.library;

/**
 * The members of Flink's plugins for S3. Each plugin has a class loader of its own, which {@link Fit} does not see. So a caller
 * asks each object for its member, and goes on without it.
 */
public final class PluginMembers {
    private static final String HADOOP = "org.apache.hadoop.fs.";

    private static final Owners WRAPPER = library(
            "org.apache.flink.fs.s3hadoop.common.HadoopFileSystem",
            "org.apache.flink.fs.s3presto.common.HadoopFileSystem");
    public static final DeclaredMethod HADOOP_FILE_SYSTEM = WRAPPER.method("getHadoopFileSystem()", START);
    public static final DeclaredMethod HADOOP_PATH = WRAPPER.method("toHadoopPath(Path)", START);
    public static final DeclaredMethod FLINK_STATUS = library(
                    "org.apache.flink.fs.s3hadoop.common.HadoopFileStatus",
                    "org.apache.flink.fs.s3presto.common.HadoopFileStatus")
            .method("new(FileStatus)", START);

    public static final DeclaredMethod LIST_OBJECTS =
            library(HADOOP + "s3a.S3AFileSystem").method("listFilesAndEmptyDirectories(Path, boolean)", START);
    public static final DeclaredMethod LIST_FILES =
            library(HADOOP + "FileSystem").method("listFiles(Path, boolean)", START);
    public static final DeclaredMethod HAS_NEXT =
            library(HADOOP + "RemoteIterator").method("hasNext()", START);
    public static final DeclaredMethod NEXT = library(HADOOP + "RemoteIterator").method("next()", START);

    private PluginMembers() {}
}
