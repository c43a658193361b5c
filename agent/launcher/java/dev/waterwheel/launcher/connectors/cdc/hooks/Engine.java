package dev.waterwheel.launcher.connectors.cdc.hooks;

import java.io.Closeable;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.WeakHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.management.InstanceAlreadyExistsException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectInstance;
import javax.management.ObjectName;

/** One run of Debezium's engine, which is the source without chunks. Only those for PostgreSQL and MySQL are changed. */
public final class Engine {
    private static final long STOP_TAKES_SECONDS = 6;

    /** By the handover, through which an engine gives its records to the source. */
    private static final Map<Object, Engine> ALL = Collections.synchronizedMap(new WeakHashMap<>());

    /** The source's thread starts all others of its engine. */
    private static final ThreadLocal<Engine> CURRENT = new InheritableThreadLocal<>();

    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile boolean isStopped;

    private Engine() {}

    static Engine findCurrent() {
        return CURRENT.get();
    }

    public static void open(Object handover, Properties settings) {
        if (settings.getProperty("connector.class", "").matches(".*(Postgres|MySql).*")) {
            ALL.put(handover, new Engine());
        }
    }

    public static void run(Object handover) {
        CURRENT.set(ALL.get(handover));
    }

    /** A stop that comes before the engine's start is no failure. */
    public static void start(ExecutorService thread, Runnable engine) {
        try {
            thread.execute(engine);
        } catch (RejectedExecutionException e) {
            if (!isCurrentStopped()) {
                throw e;
            }
        }
    }

    /** The source waits for its engine next. So the engine must not wait for the source, nor long for the database. */
    public static void stop(Closeable handover) throws IOException {
        Engine engine = ALL.get(handover);
        if (engine != null && !engine.isStopped) {
            engine.isStopped = true;
            handover.close();
            Thread watch = new Thread(engine::endConnectionsLater, "waterwheel-engine-end");
            watch.setDaemon(true);
            watch.start();
        }
    }

    public static void close(Object handover) {
        Engine engine = ALL.get(handover);
        if (engine != null) {
            engine.endConnections();
            engine.closed.countDown();
        }
    }

    private void endConnectionsLater() {
        try {
            closed.await(STOP_TAKES_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        endConnections();
    }

    private void endConnections() {
        Connections.end(owner -> owner == this);
    }

    /** A stopped source takes no further record. */
    public static boolean takesRecord(boolean hasOne) {
        return hasOne && !isCurrentStopped();
    }

    public static boolean isCurrentStopped() {
        Engine engine = CURRENT.get();
        return engine != null && engine.isStopped;
    }

    /** Takes the offset of a heartbeat. Without a row nothing else ends the first read, and no checkpoint can begin during it. */
    public static boolean readsTables(boolean wasReading, Map<String, ?> offset) {
        return wasReading && (offset.containsKey("snapshot") || CURRENT.get() == null);
    }

    /** A stop is no failure. If it counted as one, its savepoint would have the position of the checkpoint before. */
    public static boolean hasFailed(boolean handoverIsClosed, Object handover) {
        Engine engine = ALL.get(handover);
        return handoverIsClosed && (engine == null || !engine.isStopped);
    }

    /** The savepoint of a stop needs the definitions of MySQL's tables after the engine has ended. They go with the job's classes. */
    public static void keepHistory(String engine) {}

    public static boolean endThread(ExecutorService reader, long patience, TimeUnit unit) throws InterruptedException {
        return CURRENT.get() == null
                ? reader.awaitTermination(patience, unit)
                : Connections.endThread(reader, patience, unit);
    }

    /** All sources have one name for their metrics. Debezium would wait two minutes for it, and then go on without them too. */
    public static ObjectInstance registerMetrics(MBeanServer server, Object metrics, ObjectName name)
            throws JMException {
        try {
            return server.registerMBean(metrics, name);
        } catch (InstanceAlreadyExistsException e) {
            return null;
        }
    }
}
