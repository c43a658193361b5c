package dev.waterwheel.launcher.program;

import static dev.waterwheel.internals.FlinkMembers.CONTEXT_ENVIRONMENT;
import static dev.waterwheel.internals.FlinkMembers.THREAD_ENVIRONMENT;

import dev.waterwheel.launcher.cluster.Cluster;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Keeps the program's environment in force for threads that have no {@link InheritedEnvironment}, as those of Java's common pool.
 * Flink holds it for them in one static field, which it clears at the end of each of its calls that run a program. Without it a
 * job of such a thread would run in a small Flink of its own.
 */
public final class Environment implements Runnable {
    private static final int PAUSE_MS = 20;

    private final Object own = ofThisThread();

    private Environment() {}

    /** Keeps the environment of the calling thread, until the returned thread is interrupted. */
    public static Thread keep() {
        Thread keeper = Cluster.daemon(new Environment(), "waterwheel-environment");
        keeper.start();
        return keeper;
    }

    @Override
    public void run() {
        try {
            while (true) {
                replace(null, own);
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException e) {
            replace(own, null);
        }
    }

    /** The static field may have that of a tool just now. */
    private static Object ofThisThread() {
        Object own = THREAD_ENVIRONMENT.<ThreadLocal<?>>get(StreamExecutionEnvironment.class).get();
        return own == null ? inForce() : own;
    }

    private static Object inForce() {
        return CONTEXT_ENVIRONMENT.get(StreamExecutionEnvironment.class);
    }

    private static void replace(Object expected, Object next) {
        if (inForce() == expected) {
            CONTEXT_ENVIRONMENT.set(StreamExecutionEnvironment.class, next);
        }
    }
}
