package dev.waterwheel.launcher.program;

import static dev.waterwheel.internals.FlinkMembers.CONTEXT_ENVIRONMENT;

import dev.waterwheel.launcher.cluster.Cluster;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Keeps the program's environment in force for all its threads while main() runs. Flink holds it for main()'s own thread,
 * and for all others in one static field, which it clears at the end of each of its calls that run a program. Without it a
 * job of such a thread would run in a small Flink of its own. Programs in Python always use other threads.
 */
public final class Environment implements Runnable {
    private static final int PAUSE_MS = 20;

    private final Object own = inForce();

    private Environment() {}

    /** Keeps the environment that is in force now, until the returned thread is interrupted. */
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

    private static Object inForce() {
        return CONTEXT_ENVIRONMENT.get(StreamExecutionEnvironment.class);
    }

    private static void replace(Object expected, Object next) {
        if (inForce() == expected) {
            CONTEXT_ENVIRONMENT.set(StreamExecutionEnvironment.class, next);
        }
    }
}
