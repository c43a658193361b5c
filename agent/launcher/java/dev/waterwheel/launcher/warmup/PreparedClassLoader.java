package dev.waterwheel.launcher.warmup;

import static dev.waterwheel.internals.FlinkMembers.LIBRARY_BLOBS;
import static dev.waterwheel.internals.FlinkMembers.LOADER_FACTORY;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.flink.api.common.JobID;
import org.apache.flink.runtime.blob.PermanentBlobKey;
import org.apache.flink.runtime.blob.PermanentBlobService;
import org.apache.flink.runtime.execution.librarycache.BlobLibraryCacheManager.ClassLoaderFactory;
import org.apache.flink.util.IOUtils;
import org.slf4j.LoggerFactory;

/**
 * Gives a job a class loader that has loaded its classes already. Flink's own factory makes it. Flink gets it once, and only
 * when it asks for the very same files; the names of uploaded jars are unique.
 */
final class PreparedClassLoader implements ClassLoaderFactory {
    private final ClassLoaderFactory flink;
    private final String files;
    private final AtomicReference<URLClassLoader> unused;

    private PreparedClassLoader(ClassLoaderFactory flink, URL[] files, URLClassLoader prepared) {
        this.flink = flink;
        this.files = Arrays.toString(files);
        unused = new AtomicReference<>(prepared);
    }

    /** Takes the BlobLibraryCacheManager of a process. All tasks of a TaskManager may call this; the first does the work. */
    static synchronized void prepare(
            Object libraries, JobID job, List<PermanentBlobKey> jars, List<URL> classPath, Consumer<ClassLoader> load)
            throws IOException {
        PermanentBlobService blobs = LIBRARY_BLOBS.get(libraries);
        List<URL> all = new ArrayList<>();
        for (PermanentBlobKey key : jars) {
            all.add(blobs.getFile(job, key).toURI().toURL());
        }
        all.addAll(classPath);
        URL[] files = all.toArray(new URL[0]);
        ClassLoaderFactory factory = LOADER_FACTORY.get(libraries);
        if (factory instanceof PreparedClassLoader) {
            PreparedClassLoader earlier = (PreparedClassLoader) factory;
            if (earlier.isFor(files)) {
                return;
            }
            IOUtils.closeQuietly(earlier.unused.getAndSet(null));
            factory = earlier.flink;
        }
        URLClassLoader prepared = factory.createClassLoader(files);
        load.accept(prepared);
        LOADER_FACTORY.set(libraries, new PreparedClassLoader(factory, files, prepared));
    }

    private boolean isFor(URL[] wanted) {
        return files.equals(Arrays.toString(wanted));
    }

    @Override
    public URLClassLoader createClassLoader(URL[] wanted) {
        URLClassLoader prepared = isFor(wanted) ? unused.getAndSet(null) : null;
        if (prepared == null) {
            return flink.createClassLoader(wanted);
        }
        LoggerFactory.getLogger(PreparedClassLoader.class).info("The job gets the classes that the warm-up has loaded");
        return prepared;
    }
}
