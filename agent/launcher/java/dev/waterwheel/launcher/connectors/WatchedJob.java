package dev.waterwheel.launcher.connectors;

import dev.waterwheel.launcher.cluster.ProgramFit;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.flink.util.IOUtils;

/** What the asked sources of one job have in common. */
public final class WatchedJob implements AutoCloseable {
    /** The directory of the run's checkpoints; null: it has none. */
    public final String checkpoints;

    /** Its own, since a shared Flink closes the program's after the start. */
    public final URLClassLoader classes;

    private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();

    WatchedJob(String checkpoints, ClassLoader program) {
        this.checkpoints = checkpoints;
        classes = new URLClassLoader(
                ProgramFit.classPathOf(program).toArray(URL[]::new), getClass().getClassLoader());
    }

    /** Returns the job's one object of a type. If that can be closed, it is closed when the job has ended. */
    public <T> T share(Class<T> type, Supplier<T> first) {
        return type.cast(shared.computeIfAbsent(type, any -> first.get()));
    }

    @Override
    public void close() {
        shared.values().stream()
                .filter(AutoCloseable.class::isInstance)
                .forEach(open -> IOUtils.closeQuietly((AutoCloseable) open));
        IOUtils.closeQuietly(classes);
    }
}
