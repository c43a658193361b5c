package dev.waterwheel.launcher.connectors.cdc.hooks;

import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.slf4j.LoggerFactory;

/** Ends what the sources of a job have left open in their database: connections, pools of them, and statements that wait. */
public final class Connections {
    /** A thread that is not blocked needs half a second to notice its end. */
    private static final long THREAD_ENDS_SECONDS = 2;

    /** Each has the engine that opened it, or null. */
    private static final Map<AutoCloseable, Engine> OPENED = new WeakHashMap<>();

    private Connections() {}

    public static synchronized void noteOpened(AutoCloseable opened) {
        OPENED.put(opened, Engine.findCurrent());
    }

    /** Flink releases the classes of a job when its last task has left the TaskManager. */
    public static void endWithJob(SourceReaderContext reader) {
        reader.getUserCodeClassLoader()
                .registerReleaseHookIfAbsent(Connections.class.getName(), () -> end(any -> true));
    }

    /**
     * The JobManager closes the classes of a job while its source still closes connections. After a restore that is their first use, so
     * a missing class would leave them open. This loads what the end of a connection needs.
     */
    public static void prepareEnd(Map<?, ?> statements) {
        statements.values().iterator();
    }

    static void end(Predicate<Engine> isEnded) {
        for (AutoCloseable opened : take(isEnded)) {
            try {
                if (opened instanceof Statement) {
                    ((Statement) opened).cancel();
                } else if (opened instanceof Connection) {
                    ((Connection) opened).abort(Runnable::run);
                } else {
                    opened.close();
                }
            } catch (Exception | LinkageError e) { // most are closed already
                LoggerFactory.getLogger(Connections.class).debug("A connection could not be ended", e);
            }
        }
    }

    /** Statements come first: a server that waits does not notice a closed connection. */
    private static synchronized List<AutoCloseable> take(Predicate<Engine> isEnded) {
        List<AutoCloseable> taken = new ArrayList<>(OPENED.keySet());
        taken.removeIf(opened -> !isEnded.test(OPENED.get(opened)));
        taken.forEach(OPENED::remove);
        taken.sort(Comparator.comparing(opened -> !(opened instanceof Statement)));
        return taken;
    }

    /** Under a backlog, the thread waits for room in a queue that is no longer read. Only an interrupt ends that. */
    public static boolean endThread(ExecutorService reader, long patience, TimeUnit unit) {
        if (awaitBriefly(reader)) {
            return true;
        }
        reader.shutdownNow();
        return awaitBriefly(reader);
    }

    /** An interrupt only shortens the wait: the caller has yet to close the connections. */
    private static boolean awaitBriefly(ExecutorService reader) {
        try {
            return reader.awaitTermination(THREAD_ENDS_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            return false;
        }
    }
}
