package dev.waterwheel.launcher.program;

import static dev.waterwheel.internals.FlinkMembers.THREAD_ENVIRONMENT;

import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.slf4j.LoggerFactory;

/**
 * Gives the threads that a main() starts the environment of that main(), until it ends. Flink gives them that of the newest call
 * which runs any program, and each tool of the agent is such a call. Programs in Python always use other threads.
 */
public final class InheritedEnvironment extends ThreadLocal<Object> {
    /** One run of a main(). */
    private static final class Call {
        private final Thread thread = Thread.currentThread();

        /** Null after the end, so that a thread which lives on keeps no class of the program. */
        private volatile Object environment;
    }

    private final ThreadLocal<Call> calls = new InheritableThreadLocal<>();

    InheritedEnvironment() {}

    /** Call it before any program runs: compiled code keeps the value that Flink's constant had. */
    public static void install() {
        try {
            THREAD_ENVIRONMENT.replaceConstant(StreamExecutionEnvironment.class, new InheritedEnvironment());
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(InheritedEnvironment.class)
                    .warn("The threads of a program cannot inherit its environment in this build of Flink", e);
        }
    }

    @Override
    public Object get() {
        Call call = calls.get();
        boolean servesAllPrograms = ForkJoinTask.getPool() == ForkJoinPool.commonPool();
        return call == null || servesAllPrograms && !isOwn(call) ? null : call.environment;
    }

    @Override
    public void set(Object environment) {
        if (!isOwn(calls.get())) {
            calls.set(new Call());
        }
        calls.get().environment = environment;
    }

    @Override
    public void remove() {
        if (isOwn(calls.get())) {
            calls.get().environment = null;
        }
        calls.remove();
    }

    private static boolean isOwn(Call call) {
        return call != null && call.thread == Thread.currentThread();
    }
}
