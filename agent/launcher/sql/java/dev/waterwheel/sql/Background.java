package dev.waterwheel.sql;

import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** Runs what may hang, such as the look-up of a host name, so that the caller can stop waiting for it. */
final class Background {
    private Background() {}

    /** Clients find their logins and drivers through the thread's class loader. */
    static <T> Future<T> start(ClassLoader classes, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "waterwheel-question");
        thread.setDaemon(true);
        thread.setContextClassLoader(classes);
        thread.start();
        return task;
    }

    static Throwable rootCause(Throwable failure) {
        return failure.getCause() == null ? failure : rootCause(failure.getCause());
    }
}
